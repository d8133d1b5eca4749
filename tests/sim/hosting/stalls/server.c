// A server with many idle threads. `server deadlock` takes two mutexes in both orders at its second
// request, and `server abort` gives up when it is restarted.
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t table = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t journal = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t queue = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t work = PTHREAD_COND_INITIALIZER;

static void* idle(void* unused) {
  pthread_mutex_lock(&queue);
  pthread_cond_wait(&work, &queue);
  return unused;
}

static void* compact(void* unused) {
  pthread_mutex_lock(&journal);
  pthread_mutex_lock(&table);
  return unused;
}

int main(int count, char** arguments) {
  static const char reply[] = "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n";
  const char* const bug = arguments[count - 1];
  pthread_t thread;
  if (strcmp(bug, "abort") == 0 && open("/data/key", O_CREAT | O_RDWR, 0600) >= 0 &&
      link("/data/key", "/data/started") != 0) {
    fputs("The key file is corrupt\n", stderr);
    abort();
  }
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  if (bind(listener, (const struct sockaddr*)&address, sizeof address) != 0) return 1;
  listen(listener, 50);
  for (int n = 0; n < 38; ++n) pthread_create(&thread, NULL, idle, NULL);
  for (int requests = 1;; ++requests) {
    char request[4096];
    const int connection = accept(listener, NULL, NULL);
    if (read(connection, request, sizeof request) < 0) return 1;
    if (requests == 2 && strcmp(bug, "deadlock") == 0) {
      pthread_mutex_lock(&table);
      pthread_create(&thread, NULL, compact, NULL);
      usleep(1000);
      pthread_mutex_lock(&journal);
    }
    if (requests == 2 && strcmp(bug, "sleep") == 0) sleep(1000);
    if (write(connection, reply, sizeof reply - 1) < 0) return 1;
    close(connection);
  }
}
