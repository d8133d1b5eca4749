/* A small replicated store: scenario.yaml runs this library on every node.
 *
 * The lowest-numbered live node is the primary. It serves all clients and replicates their writes
 * to the others. This design has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.
 *
 * rejoin_system.h documents the events that a node receives and the calls that it can make.
 */
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "rejoin_system.h"

#define MILLISECOND INT64_C(1000000)
#define BEAT (200 * MILLISECOND)     /* heartbeat interval */
#define SILENCE (1000 * MILLISECOND) /* a node is considered down after this much silence */

enum { KEYS_MAX = 100 };
enum { BEAT_TIMER = 1 };
enum { READ_ALL = 0 }; /* token of the initial read; writes use 1, 2, ... */

/* Sent and stored as raw bytes. */
struct pair {
  char key[32], value[32];
};

/* A write that is not yet on disk. */
struct write {
  struct write *next;
  uint64_t token;
  struct pair pair;
  bool is_asked; /* a client is waiting for it */
  rejoin_request request;
};

/* One incarnation of a node. After a crash, the next one starts from the data on disk. */
struct node {
  rejoin_machine *machine;
  bool ready; /* true once the data is loaded from disk */
  struct pair data[KEYS_MAX];
  size_t keys;
  int64_t *heard; /* time of the last heartbeat from each of machine->nodes */
  struct write *writing;
  uint64_t writes;
};

static rejoin_text text_of(const char *string) {
  return (rejoin_text){string, strlen(string)};
}

static bool is_alive(struct node *self, size_t i) {
  rejoin_machine *machine = self->machine;
  return machine->nodes[i] == machine->node || machine->now(machine) - self->heard[i] < SILENCE;
}

static uint32_t primary(struct node *self) {
  size_t i = 0;
  while (!is_alive(self, i)) ++i; /* terminates: this node is always alive */
  return self->machine->nodes[i];
}

static bool is_primary(struct node *self) {
  return primary(self) == self->machine->node;
}

static void send_all(struct node *self, const char *kind, rejoin_text body) {
  rejoin_machine *machine = self->machine;
  for (size_t i = 0; i < machine->node_count; ++i) {
    if (machine->nodes[i] != machine->node) machine->send(machine, machine->nodes[i], kind, body);
  }
}

static struct pair *find(struct node *self, const char *key) {
  for (size_t i = 0; i < self->keys; ++i) {
    if (strcmp(self->data[i].key, key) == 0) return &self->data[i];
  }
  return NULL;
}

/* `request` is answered once the write is on disk. It is NULL if no client is waiting. */
static void write_pair(struct node *self, const struct pair *pair, const rejoin_request *request) {
  rejoin_machine *machine = self->machine;
  struct pair *at = find(self, pair->key);
  if (!at && self->keys == KEYS_MAX) {
    machine->fail(machine, "more keys than KEYS_MAX");
    return;
  }
  if (!at) at = &self->data[self->keys++];
  *at = *pair;

  struct write *write = malloc(sizeof *write);
  *write = (struct write){self->writing, ++self->writes, *pair, request != NULL, {0}};
  if (request) write->request = *request;
  self->writing = write;
  rejoin_text all = {(const char *)self->data, self->keys * sizeof *self->data};
  machine->replace(machine, "data", all, write->token);
}

static void beat(struct node *self) {
  rejoin_machine *machine = self->machine;
  send_all(self, "beat", (rejoin_text){0});
  machine->show_leading(machine, is_primary(self)); /* also shown in reports */
  machine->arm(machine, BEAT_TIMER, BEAT);
}

static void *make(rejoin_machine *machine) {
  struct node *self = calloc(1, sizeof *self);
  self->machine = machine;
  self->heard = calloc(machine->node_count, sizeof *self->heard);
  for (size_t i = 0; i < machine->node_count; ++i) self->heard[i] = -SILENCE;
  return self;
}

static void end(void *node) {
  struct node *self = node;
  while (self->writing) {
    struct write *write = self->writing;
    self->writing = write->next;
    free(write);
  }
  free(self->heard);
  free(self);
}

static void start(void *node) {
  struct node *self = node;
  self->machine->read(self->machine, "data", READ_ALL);
}

static void on_read(struct node *self, rejoin_text all) {
  rejoin_machine *machine = self->machine;
  if (all.size) memcpy(self->data, all.data, all.size);
  self->keys = all.size / sizeof *self->data;
  for (size_t i = 0; i < self->keys; ++i) { /* for the checkers */
    machine->show_stored(machine, text_of(self->data[i].key), text_of(self->data[i].value));
  }
  self->ready = true;
  beat(self);
}

static void on_written(struct node *self, uint64_t token) {
  rejoin_machine *machine = self->machine;
  struct write **at = &self->writing;
  while ((*at)->token != token) at = &(*at)->next;
  struct write *write = *at;
  *at = write->next;
  machine->show_stored(machine, text_of(write->pair.key), text_of(write->pair.value));
  if (write->is_asked) machine->answer(machine, &write->request, REJOIN_OK, (rejoin_text){0}, 0);
  free(write);
}

static void on_io(void *node, uint64_t token, int status, rejoin_text data) {
  struct node *self = node;
  if (status == REJOIN_FAILED) {
    self->machine->halt(self->machine, "the disk failed");
  } else if (token == READ_ALL) {
    on_read(self, data);
  } else {
    on_written(self, token);
  }
}

static void on_timer(void *node, uint64_t timer) {
  (void)timer; /* there is only one timer */
  beat(node);
}

static void on_message(void *node, uint32_t from, const char *kind, rejoin_text body) {
  struct node *self = node;
  rejoin_machine *machine = self->machine;
  if (!self->ready) return;
  if (strcmp(kind, "copy") == 0) {
    struct pair pair;
    memcpy(&pair, body.data, sizeof pair);
    write_pair(self, &pair, NULL);
    return;
  }
  size_t i = 0;
  while (machine->nodes[i] != from) ++i;
  bool is_back = !is_alive(self, i);
  self->heard[i] = machine->now(machine);
  if (!is_back || !is_primary(self)) return;
  for (size_t k = 0; k < self->keys; ++k) {
    machine->send(machine, from, "copy", (rejoin_text){self->data[k].key, sizeof(struct pair)});
  }
}

static void on_request(void *node, const rejoin_request *request) {
  struct node *self = node;
  rejoin_machine *machine = self->machine;
  const rejoin_text none = {0};
  if (!self->ready) return;
  if (!is_primary(self) && !request->direct) {
    machine->answer(machine, request, REJOIN_ASK, none, primary(self));
    return;
  }
  struct pair pair = {0};
  if (request->key.size >= sizeof pair.key || request->value.size >= sizeof pair.value) {
    machine->answer(machine, request, REJOIN_REFUSED, none, 0);
    return;
  }
  memcpy(pair.key, request->key.data, request->key.size);
  if (request->operation == REJOIN_WRITE) {
    memcpy(pair.value, request->value.data, request->value.size);
    send_all(self, "copy", (rejoin_text){(const char *)&pair, sizeof pair});
    write_pair(self, &pair, request);
    return;
  }
  if (request->operation != REJOIN_READ) {
    machine->answer(machine, request, REJOIN_REFUSED, none, 0);
    return;
  }
  struct pair *found = find(self, pair.key);
  if (found) {
    machine->answer(machine, request, REJOIN_VALUE, text_of(found->value), 0);
  } else {
    machine->answer(machine, request, REJOIN_NOT_FOUND, none, 0);
  }
}

const rejoin_replica_functions *rejoin_system(void) {
  static const rejoin_replica_functions all = {
      .version = REJOIN_SYSTEM_VERSION,
      .make = make,
      .end = end,
      .start = start,
      .on_message = on_message,
      .on_request = on_request,
      .on_timer = on_timer,
      .on_io = on_io,
  };
  return &all;
}
