/* A store on the lowest node, behind the C interface. `mistake` in its settings makes one. */
#include <stdlib.h>
#include <string.h>

#include "sim/hosting/rejoin_system.h"

struct pair {
  char *key;
  char *value;
  struct pair *next;
};
struct store {
  rejoin_machine *machine;
  struct pair *pairs;
  rejoin_request syncing; /* one at a time is enough here */
};

static char *copy_of(rejoin_text text) {
  char *out = malloc(text.size + 1);
  memcpy(out, text.data, text.size);
  out[text.size] = 0;
  return out;
}
static rejoin_text text_of(const char *text) {
  rejoin_text out = {text, strlen(text)};
  return out;
}

static void *make(rejoin_machine *machine) {
  struct store *self = calloc(1, sizeof *self);
  self->machine = machine;
  return self;
}
static void end(void *of) {
  struct store *self = of;
  while (self->pairs) {
    struct pair *first = self->pairs;
    self->pairs = first->next;
    free(first->key);
    free(first->value);
    free(first);
  }
  free(self);
}
static void start(void *of) {
  struct store *self = of;
  const char *mistake = self->machine->setting(self->machine, "mistake", "none");
  if (strcmp(mistake, "crash") == 0) abort();
  self->machine->show_leading(self->machine, self->machine->node == self->machine->nodes[0]);
  self->machine->claim(self->machine, "the number of nodes", text_of("three"));
}
static void on_message(void *of, uint32_t from, const char *kind, rejoin_text body) {
  (void)of, (void)from, (void)kind, (void)body;
}
static void on_request(void *of, const rejoin_request *request) {
  struct store *self = of;
  rejoin_machine *machine = self->machine;
  const rejoin_text none = {0, 0};
  if (machine->node != machine->nodes[0]) {
    machine->answer(machine, request, REJOIN_ASK, none, machine->nodes[0]);
    return;
  }
  char *key = copy_of(request->key);
  struct pair *at = self->pairs;
  while (at && strcmp(at->key, key) != 0) at = at->next;
  if (request->operation == REJOIN_READ) {
    if (at) machine->answer(machine, request, REJOIN_VALUE, text_of(at->value), 0);
    if (!at) machine->answer(machine, request, REJOIN_NOT_FOUND, none, 0);
    free(key);
    return;
  }
  if (!at) {
    at = calloc(1, sizeof *at);
    at->key = key;
    at->next = self->pairs;
    self->pairs = at;
  } else {
    free(key);
    free(at->value);
  }
  at->value = copy_of(request->value);
  machine->show_stored(machine, text_of(at->key), text_of(at->value));
  self->syncing = *request;
  machine->append(machine, "log", text_of(at->value));
  machine->sync(machine, "log", 7);
}
static void on_timer(void *of, uint64_t timer) { (void)of, (void)timer; }
static void on_io(void *of, uint64_t token, int status, rejoin_text data) {
  struct store *self = of;
  const rejoin_text none = {0, 0};
  (void)data;
  if (token == 7 && status == REJOIN_DONE) {
    self->machine->answer(self->machine, &self->syncing, REJOIN_OK, none, 0);
  }
}

const rejoin_replica_functions *rejoin_system(void) {
  static const rejoin_replica_functions functions = {
      REJOIN_SYSTEM_VERSION, make, end, start, on_message, on_request, on_timer, on_io};
  return &functions;
}
