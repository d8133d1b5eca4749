/* The C interface for a system built as a shared library: `system: { library: ./libmine.so }`.
 *
 * The library exports the function `rejoin_system`, which returns the callbacks that handle a
 * node's events. Each node receives a rejoin_machine and does all its I/O through it.
 *
 * - Several nodes share one process, and each node can restart. Keep all state in the object that
 *   `make` returns, not in globals.
 * - Calls never block and never invoke a callback directly. Results arrive in later callbacks.
 * - Get time, timers and random numbers only from the machine, and do not start threads. In Rust,
 *   use BTreeMap, because each HashMap is randomly seeded.
 * - A rejoin_text is not NUL-terminated and is valid only during the call, so copy it to keep it.
 *   If it is empty, `data` may be null. Names are NUL-terminated and never null.
 * - A crash in the library ends the run with few details. Catch exceptions and panics, and report
 *   them with `fail`.
 */
#ifndef REJOIN_SYSTEM_H
#define REJOIN_SYSTEM_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Changes only if compiled libraries stop working. Compatible additions are optional exported
 * functions, and members at the end of rejoin_machine that only those functions need. */
#define REJOIN_SYSTEM_VERSION 1

typedef struct rejoin_text {
  const char *data;
  size_t size;
} rejoin_text;

enum rejoin_operation {
  REJOIN_WRITE = 0,
  REJOIN_DELETE = 1,
  REJOIN_READ = 2,
  REJOIN_INCREMENT = 4,
  REJOIN_ADD = 5,
  REJOIN_DISCARD = 6,
  REJOIN_TRANSACTION = 7 /* only in rejoin_on_transaction */
};

enum rejoin_result {
  REJOIN_OK = 1,        /* a write or delete took effect */
  REJOIN_VALUE = 2,     /* a read found `value` */
  REJOIN_NOT_FOUND = 3, /* a read found nothing */
  REJOIN_REFUSED = 4,   /* the request had no effect and never will */
  REJOIN_ASK = 5,       /* redirect the client to `node` */
  REJOIN_NOT_OWNER = 6  /* like REJOIN_REFUSED, because this node does not own the key */
};

enum rejoin_status { REJOIN_DONE = 0, REJOIN_NO_FILE = 1, REJOIN_FAILED = 2 };

/* A client request. A retry has the same `client` and `number`, and a different `attempt`. `answer`
 * reads only these three fields, so any node that has them may answer. */
typedef struct rejoin_request {
  uint32_t client;
  uint32_t attempt;
  uint64_t number;
  int operation; /* enum rejoin_operation */
  int direct;    /* read this node's local copy, even if it is stale */
  rejoin_text key;
  rejoin_text value; /* the value to write */
} rejoin_request;

enum rejoin_type {
  REJOIN_NULL = 0,
  REJOIN_BOOLEAN = 1, /* `integer` is 0 or 1 */
  REJOIN_INTEGER = 2,
  REJOIN_TEXT = 3,
  REJOIN_LIST = 4, /* `count` items */
  REJOIN_MAP = 5   /* `count` items: keys and values alternate */
};

/* A key, input or output of a micro-operation. If it is filled with zeros, it is null. Like a
 * rejoin_text, it is valid only during the call. */
typedef struct rejoin_datum {
  int type; /* enum rejoin_type */
  int64_t integer;
  rejoin_text text;
  const struct rejoin_datum *items;
  size_t count;
} rejoin_datum;

/* One step of a transaction. `rejoin list workloads -v` shows the functions of each model. */
typedef struct rejoin_micro_op {
  const char *function; /* such as "append" */
  rejoin_datum key;
  rejoin_datum input;
} rejoin_micro_op;

/* A node's interface to its simulated machine. */
typedef struct rejoin_machine rejoin_machine;
struct rejoin_machine {
  uint32_t version; /* REJOIN_SYSTEM_VERSION */
  uint32_t node;
  const uint32_t *nodes; /* all nodes of the cluster in order, including this one */
  size_t node_count;

  int64_t (*now)(rejoin_machine *machine);      /* monotonic, in nanoseconds */
  int64_t (*wall_now)(rejoin_machine *machine); /* ns since 1970; may be wrong and may jump */
  /* 64 random bits. Each purpose has an independent random stream. */
  uint64_t (*random)(rejoin_machine *machine, const char *purpose);
  /* Looks up `name` in the scenario's `settings`. Returns `otherwise` if it is not set. */
  const char *(*setting)(rejoin_machine *machine, const char *name, const char *otherwise);

  /* Sends to any node, including this one. Messages to a node arrive in order, but may be lost. One
   * sent before the receiver crashed may arrive after it restarts. Traces name the message `kind`
   * and show its body if it is text. */
  void (*send)(rejoin_machine *machine, uint32_t to, const char *kind, rejoin_text body);
  void (*answer)(rejoin_machine *machine, const rejoin_request *request, int result,
                 rejoin_text value, uint32_t node);
  /* Schedules one call of on_timer in `after` nanoseconds. Arming an armed timer reschedules it.
   * `timer` is any number except UINT64_MAX. */
  void (*arm)(rejoin_machine *machine, uint64_t timer, int64_t after);
  void (*disarm)(rejoin_machine *machine, uint64_t timer);

  /* File operations. on_io(token) reports completion, and several may be in progress at once.
   * Appended data is durable once a later sync has succeeded. Before that, a crash may keep any
   * part of it, even half a record. Never retry a failed sync: call `halt`. `replace` is durable
   * when it completes. */
  void (*append)(rejoin_machine *machine, const char *file, rejoin_text data);
  void (*sync)(rejoin_machine *machine, const char *file, uint64_t token);
  void (*read)(rejoin_machine *machine, const char *file, uint64_t token);
  void (*replace)(rejoin_machine *machine, const char *file, rejoin_text data, uint64_t token);

  /* Kills the node after the current callback returns. Calls made until then still take effect. */
  void (*halt)(rejoin_machine *machine, const char *reason);
  void (*fail)(rejoin_machine *machine, const char *what);   /* like halt, but fails the run */

  /* Optional: information for checkers, reports and traces. */
  /* All nodes must claim the same value for the subject `what`, such as the leader of a term. */
  void (*claim)(rejoin_machine *machine, const char *what, rejoin_text value);
  void (*show_leading)(rejoin_machine *machine, int leads);
  /* Reports a key's value once it is durable, and again when it is loaded after a start. */
  void (*show_stored)(rejoin_machine *machine, rejoin_text key, rejoin_text value);
  void (*show_removed)(rejoin_machine *machine, rejoin_text key);
  void (*log)(rejoin_machine *machine, const char *text);

  /* Reports that a transaction took effect, with one output for each micro-operation. */
  void (*answer_outputs)(rejoin_machine *machine, const rejoin_request *request,
                         const rejoin_datum *outputs, size_t count);

  /* The name of the role of `node`, or "" if it has none. Of other nodes, only initial members are
   * known. The text lives as long as the machine. */
  const char *(*role)(rejoin_machine *machine, uint32_t node);
};

typedef struct rejoin_replica_functions {
  uint32_t version; /* REJOIN_SYSTEM_VERSION */
  /* Creates a node's state at each start. Files survive restarts. `machine` outlives `self`. */
  void *(*make)(rejoin_machine *machine);
  /* Called when the node is killed. Free its memory, and do not call the machine. */
  void (*end)(void *self);
  void (*start)(void *self);
  void (*on_message)(void *self, uint32_t from, const char *kind, rejoin_text body);
  void (*on_request)(void *self, const rejoin_request *request);
  void (*on_timer)(void *self, uint64_t timer);
  void (*on_io)(void *self, uint64_t token, int status, rejoin_text data);
} rejoin_replica_functions;

/* Exported by the library. */
const rejoin_replica_functions *rejoin_system(void);

/* Optional. A library that exports it can serve workloads with a `model`, and receives their
 * requests here instead of in on_request. The micro-operations must take effect atomically, in
 * order. `request->key` names the model, and `request->value` has `ops` as JSON:
 * [["append",1,5],["read",1,null]].
 *
 * Reply with `answer_outputs`, or with `answer` and REJOIN_REFUSED, REJOIN_ASK or REJOIN_OK. The
 * value of REJOIN_OK has the outputs as JSON, such as [null,[5]], or is empty if all are null. */
void rejoin_on_transaction(void *self, const rejoin_request *request, const rejoin_micro_op *ops,
                           size_t count);

#ifdef __cplusplus
}
#endif

#endif
