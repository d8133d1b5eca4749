/* Serves the models list-append and echo on the lowest node. The setting `mistake` adds one. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/hosting/rejoin_system.h"

enum { APPENDS_MAX = 1000, OPS_MAX = 8 };

struct store {
  rejoin_machine *machine;
  int64_t keys[APPENDS_MAX];
  rejoin_datum values[APPENDS_MAX];
  size_t count;
  rejoin_datum found[OPS_MAX][APPENDS_MAX];
};

static void *make(rejoin_machine *machine) {
  struct store *self = calloc(1, sizeof *self);
  self->machine = machine;
  return self;
}
static void start(void *of) { (void)of; }
static void on_message(void *of, uint32_t from, const char *kind, rejoin_text body) {
  (void)of, (void)from, (void)kind, (void)body;
}
static void on_request(void *of, const rejoin_request *request) { (void)of, (void)request; }
static void on_timer(void *of, uint64_t timer) { (void)of, (void)timer; }
static void on_io(void *of, uint64_t token, int status, rejoin_text data) {
  (void)of, (void)token, (void)status, (void)data;
}

static int makes(rejoin_machine *machine, const char *mistake) {
  return strcmp(machine->setting(machine, "mistake", ""), mistake) == 0;
}

/* Answers in JSON. */
static void echo(rejoin_machine *machine, const rejoin_request *request, rejoin_text input) {
  char json[100];
  const int size = snprintf(json, sizeof json, "[\"%.*s\"]", (int)input.size, input.data);
  machine->answer(machine, request, REJOIN_OK, (rejoin_text){json, (size_t)size}, 0);
}

void rejoin_on_transaction(void *of, const rejoin_request *request, const rejoin_micro_op *ops,
                           size_t count) {
  struct store *self = of;
  rejoin_machine *machine = self->machine;
  const rejoin_text none = {0, 0};
  if (machine->node != machine->nodes[0]) {
    machine->answer(machine, request, REJOIN_ASK, none, machine->nodes[0]);
    return;
  }
  if (request->key.size == 4 && memcmp(request->key.data, "echo", 4) == 0) {
    echo(machine, request, ops[0].input.text);
    return;
  }
  if (count > OPS_MAX || self->count + count > APPENDS_MAX) {
    machine->answer(machine, request, REJOIN_REFUSED, none, 0);
    return;
  }
  rejoin_datum outputs[OPS_MAX + 1] = {{0}};
  for (size_t i = 0; i < count; ++i) {
    if (strcmp(ops[i].function, "append") == 0) {
      self->keys[self->count] = ops[i].key.integer;
      self->values[self->count++] = ops[i].input;
      continue;
    }
    outputs[i] = (rejoin_datum){.type = REJOIN_LIST, .items = self->found[i]};
    for (size_t n = 0; n < self->count; ++n) {
      if (self->keys[n] == ops[i].key.integer) self->found[i][outputs[i].count++] = self->values[n];
    }
    if (makes(machine, "stale") && outputs[i].count != 0) --outputs[i].count;
  }
  if (makes(machine, "type")) outputs[0].type = 9;
  machine->answer_outputs(machine, request, outputs, makes(machine, "count") ? count + 1 : count);
}

const rejoin_replica_functions *rejoin_system(void) {
  static const rejoin_replica_functions functions = {
      REJOIN_SYSTEM_VERSION, make, free, start, on_message, on_request, on_timer, on_io};
  return &functions;
}
