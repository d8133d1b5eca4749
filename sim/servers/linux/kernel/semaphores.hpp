// System V semaphores of one machine (semget(2)).
#pragma once

#include <sys/sem.h>

#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

class Semaphores {
 public:
  struct Semaphore {
    int value = 0;
    int last_process = 0;
    TreeMap<int, int> adjustments{};  // of SEM_UNDO, by process
  };
  struct Request {
    Waiter waiter{};
    std::vector<::sembuf> operations{};
    ::sembuf blocked_by{};
  };
  struct Set {
    ::semid_ds status{};
    std::vector<Semaphore> members{};
    std::vector<Request> queue{};  // oldest first
  };

  explicit Semaphores(Linux& os) : os_(os) {}

  // The id, or a negative errno.
  int find(::key_t key, int count, int flags);
  [[nodiscard]] Set* set(int id);
  void remove(int id);
  // Applies all operations or none. -EAGAIN sets `blocked_by`.
  int apply(Set& set, Request& request);
  // Completes the waiting requests that can now succeed.
  void serve(Set& set);
  // A process has ended.
  void undo(int process);

 private:
  Linux& os_;
  TreeMap<int, Set> all_;
  int last_ = -1;
};

}  // namespace rejoin::sim::real
