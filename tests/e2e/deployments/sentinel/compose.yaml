x-redis: &redis
  image: redis:7
  restart: unless-stopped
  healthcheck: { test: [CMD, redis-cli, ping], interval: 5s }

x-sentinel: &sentinel
  image: redis:7
  command: sh -c 'cp -n /etc/redis/sentinel.conf /data/ && exec redis-server /data/sentinel.conf --sentinel'
  volumes: ["./sentinel.conf:/etc/redis/sentinel.conf:ro"]
  depends_on:
    redis-master: { condition: service_healthy }

services:
  redis-master:
    <<: *redis
    command: redis-server --protected-mode no --appendonly yes --dbfilename ${DUMP_NAME}
    ports: ["6379:6379"]
    volumes: [master:/data]
  redis-replica:
    <<: *redis
    command: redis-server --protected-mode no --appendonly yes --dbfilename ${DUMP_NAME} --replicaof redis-master 6379
    deploy: { replicas: 2 }
    depends_on: [redis-master]
  sentinel-1: *sentinel
  sentinel-2: *sentinel
  sentinel-3: *sentinel
  greet:
    image: redis:7
    command: redis-cli -h redis-master set greeting hello
    depends_on:
      redis-master: { condition: service_healthy }

volumes:
  master:
