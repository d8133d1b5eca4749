/* A store in memory. Every node has every record, but node-3 says that it owns none. Nodes send
 * all records after a write and once a second, and one that starts has caught up when it gets them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/hosting/rejoin_system.h"

enum { RECORDS_MAX = 256 };

typedef struct {
  int64_t time;
  char key[24];
  char value[24]; /* empty after a delete */
} record;

typedef struct {
  rejoin_machine *machine;
  int has_caught_up;
  size_t count;
  record records[RECORDS_MAX];
} store;

static int makes(store *self, const char *mistake) {
  return strcmp(self->machine->setting(self->machine, "mistake", ""), mistake) == 0;
}

static record *merge(store *self, record other) {
  record *own = self->records;
  while (own < self->records + self->count && strcmp(own->key, other.key) != 0) ++own;
  if (own == self->records + self->count && ++self->count > RECORDS_MAX) abort();
  if (other.time >= own->time) *own = other;
  return own;
}

static void gossip(void *state, uint64_t timer) {
  store *self = state;
  rejoin_machine *machine = self->machine;
  const rejoin_text all = {(const char *)self->records, self->count * sizeof(record)};
  for (size_t n = 0; n < machine->node_count; ++n) {
    if (machine->nodes[n] != machine->node) machine->send(machine, machine->nodes[n], "all", all);
  }
  machine->arm(machine, timer, 1000000000);
}

static void *make(rejoin_machine *machine) {
  store *self = calloc(1, sizeof(store));
  self->machine = machine;
  return self;
}

static void claim(store *self) {
  if (!self->has_caught_up) self->machine->log(self->machine, "caught up");
  self->has_caught_up = 1;
}

static void start(void *self) {
  if (makes(self, "claims-early")) claim(self);
  gossip(self, 0);
}

static void on_message(void *self, uint32_t from, const char *kind, rejoin_text body) {
  for (size_t at = 0; at < body.size; at += sizeof(record)) {
    record other;
    memcpy(&other, body.data + at, sizeof other);
    merge(self, other);
  }
  claim(self);
}

static void on_request(void *state, const rejoin_request *request) {
  store *self = state;
  rejoin_machine *machine = self->machine;
  const int is_read = request->operation == REJOIN_READ;
  record asked = {.time = is_read ? 0 : machine->wall_now(machine)};
  snprintf(asked.key, sizeof asked.key, "%.*s", (int)request->key.size, request->key.data);
  if (request->operation == REJOIN_WRITE)
    snprintf(asked.value, sizeof asked.value, "%.*s", (int)request->value.size, request->value.data);
  const char *value = merge(self, asked)->value;
  int result = !is_read ? REJOIN_OK : *value ? REJOIN_VALUE : REJOIN_NOT_FOUND;
  if (is_read && !self->has_caught_up) result = REJOIN_REFUSED;
  if (request->direct && machine->node == 3) result = REJOIN_NOT_OWNER;
  if (request->direct && machine->node == 2 && makes(self, "disowns")) result = REJOIN_NOT_OWNER;
  if (request->direct && machine->node == 2 && makes(self, "stuck")) result = REJOIN_REFUSED;
  if (!is_read) gossip(self, 0);
  machine->answer(machine, request, result, (rejoin_text){value, strlen(value)}, 0);
}

static void on_io(void *self, uint64_t token, int status, rejoin_text data) {}

const rejoin_replica_functions *rejoin_system(void) {
  static const rejoin_replica_functions functions = {
      REJOIN_SYSTEM_VERSION, make, free, start, on_message, on_request, gossip, on_io};
  return &functions;
}
