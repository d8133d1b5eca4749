"""A rejoin driver that keeps keys in one Kafka partition, with confluent-kafka.

    driver.py SERVERS ACKS      serves requests: a write appends a record, and a read scans the log
    driver.py SERVERS create    creates the topic
"""

import json
import os
import queue
import sys
import threading
from functools import partial
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition  # type: ignore[import]
from confluent_kafka.admin import AdminClient, NewTopic  # type: ignore[import]

Json = dict[str, Any]
TOPIC = "kv"
SERVERS, MODE = sys.argv[1:]
COMMON: Json = {"bootstrap.servers": SERVERS, "log_level": 0, "enable.metrics.push": False}


def reply(request: Json, **answer: str) -> None:
    os.write(1, (json.dumps({"id": request["id"], **answer}) + "\n").encode())


def on_delivery(request: Json, error: object, _message: object) -> None:
    if error is None:  # after an error, the record may still be in the log
        reply(request, result="ok")


def read(consumer: Consumer, key: str) -> Json:
    value = None
    consumer.assign([TopicPartition(TOPIC, 0, OFFSET_BEGINNING)])
    while (message := consumer.poll(2)) is not None and message.error() is None:
        if message.key() == key.encode():
            value = message.value()
    consumer.unassign()
    error = message.error() if message is not None else None
    if error is None or error.code() != KafkaError._PARTITION_EOF:
        return {"result": "refused"}
    return {"result": "not-found"} if value is None else {"result": "value", "value": value.decode()}


def serve_reads(requests: "queue.Queue[Json]") -> None:
    # The consumer joins no group, but the library wants a name for one.
    consumer = Consumer({**COMMON, "group.id": "unused", "enable.auto.commit": False,
                         "enable.partition.eof": True, "fetch.wait.max.ms": 10})
    while True:
        request = requests.get()
        reply(request, **read(consumer, request["key"]))


def report_deliveries(producer: Producer) -> None:
    while True:
        producer.poll(3600)


def serve() -> None:
    producer = Producer({**COMMON, "acks": MODE, "retries": 0, "linger.ms": 0, "message.timeout.ms": 3000})
    reads: queue.Queue[Json] = queue.Queue()
    threading.Thread(target=report_deliveries, args=[producer], daemon=True).start()
    threading.Thread(target=serve_reads, args=[reads], daemon=True).start()
    for line in sys.stdin:
        request = json.loads(line)
        if "level" in request or request.get("direct"):
            sys.exit("this driver has no levels or direct reads: use the setting `acks`")
        if request["op"] == "read":
            reads.put(request)
        else:
            value = request["value"] if request["op"] == "write" else None
            producer.produce(TOPIC, value, request["key"], on_delivery=partial(on_delivery, request))


if MODE == "create":
    admin = AdminClient(COMMON)
    admin.create_topics([NewTopic(TOPIC, 1, replica_assignment=[[1, 3, 2]])])[TOPIC].result()
else:
    serve()
