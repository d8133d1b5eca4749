// A program of the user's that speaks to the servers for the clients of a scenario, in whatever
// protocol: it runs beside the server or on a client's machine, is told a request in a line of
// JSON, and answers with one.
//
//   {"id":7,"op":"write","key":"key-1","value":"client-1/3"}
//   {"id":7,"result":"ok"}    or value (with "value"), not-found, refused; no answer: nobody knows
//   {"id":8,"op":"txn","model":"list-append","ops":[["append",1,5],["read",1,null]]}
//   {"id":8,"result":"ok","outputs":[null,[5]]}    or refused
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"
#include "sim/servers/linux/descriptors/standard_streams.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

class ClientProgram {
 public:
  using Answer = std::function<void(const SystemAnswer&)>;
  using Failure = std::function<void(const Diagnosis& what)>;
  // `on_other_line` gets the output that is no answer, such as the messages of a library.
  ClientProgram(Failure failure, Lines::Reader on_other_line)
      : failure_(std::move(failure)), on_other_line_(std::move(on_other_line)) {}

  // What does not let it start; empty: nothing.
  [[nodiscard]] std::string start(Linux& os, const Command& command);
  void ask(const SystemRequest& request, Answer answer);

 private:
  struct Open {
    Answer answer;
    std::size_t micro_ops = 0;  // 0: it is no transaction
  };
  void read(std::string_view line);

  const Failure failure_;  // it wrote what is no answer
  const Lines::Reader on_other_line_;
  std::shared_ptr<Feed> input_;
  SdkNotice notice_;
  std::uint64_t last_id_ = 0;
  TreeMap<std::uint64_t, Open> open_;
  TreeSet<std::uint64_t> taken_from_logs_;  // Their answers had other text in their line.
};

}  // namespace rejoin::sim::real
