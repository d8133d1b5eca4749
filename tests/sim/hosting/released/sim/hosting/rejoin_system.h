/* The header of the release 405f34e, without its comments. Do not update it. */
#ifndef REJOIN_SYSTEM_H
#define REJOIN_SYSTEM_H 
#include <stddef.h>
#include <stdint.h>
#ifdef __cplusplus
extern "C" {
#endif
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
  REJOIN_DISCARD = 6
};
enum rejoin_result {
  REJOIN_OK = 1,
  REJOIN_VALUE = 2,
  REJOIN_NOT_FOUND = 3,
  REJOIN_REFUSED = 4,
  REJOIN_ASK = 5
};
enum rejoin_status { REJOIN_DONE = 0, REJOIN_NO_FILE = 1, REJOIN_FAILED = 2 };
typedef struct rejoin_request {
  uint32_t client;
  uint32_t attempt;
  uint64_t number;
  int operation;
  int direct;
  rejoin_text key;
  rejoin_text value;
} rejoin_request;
typedef struct rejoin_machine rejoin_machine;
struct rejoin_machine {
  uint32_t version;
  uint32_t node;
  const uint32_t *nodes;
  size_t node_count;
  int64_t (*now)(rejoin_machine *machine);
  int64_t (*wall_now)(rejoin_machine *machine);
  uint64_t (*random)(rejoin_machine *machine, const char *purpose);
  const char *(*setting)(rejoin_machine *machine, const char *name, const char *otherwise);
  void (*send)(rejoin_machine *machine, uint32_t to, const char *kind, rejoin_text body);
  void (*answer)(rejoin_machine *machine, const rejoin_request *request, int result,
                 rejoin_text value, uint32_t node);
  void (*arm)(rejoin_machine *machine, uint64_t timer, int64_t after);
  void (*disarm)(rejoin_machine *machine, uint64_t timer);
  void (*append)(rejoin_machine *machine, const char *file, rejoin_text data);
  void (*sync)(rejoin_machine *machine, const char *file, uint64_t token);
  void (*read)(rejoin_machine *machine, const char *file, uint64_t token);
  void (*replace)(rejoin_machine *machine, const char *file, rejoin_text data, uint64_t token);
  void (*halt)(rejoin_machine *machine, const char *reason);
  void (*fail)(rejoin_machine *machine, const char *what);
  void (*claim)(rejoin_machine *machine, const char *what, rejoin_text value);
  void (*show_leading)(rejoin_machine *machine, int leads);
  void (*show_stored)(rejoin_machine *machine, rejoin_text key, rejoin_text value);
  void (*show_removed)(rejoin_machine *machine, rejoin_text key);
  void (*log)(rejoin_machine *machine, const char *text);
};
typedef struct rejoin_replica_functions {
  uint32_t version;
  void *(*make)(rejoin_machine *machine);
  void (*end)(void *self);
  void (*start)(void *self);
  void (*on_message)(void *self, uint32_t from, const char *kind, rejoin_text body);
  void (*on_request)(void *self, const rejoin_request *request);
  void (*on_timer)(void *self, uint64_t timer);
  void (*on_io)(void *self, uint64_t token, int status, rejoin_text data);
} rejoin_replica_functions;
const rejoin_replica_functions *rejoin_system(void);
#ifdef __cplusplus
}
#endif
#endif
