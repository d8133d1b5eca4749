#include "sim/rerun/workers.hpp"

#include <poll.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <exception>
#include <fstream>
#include <new>
#include <tuple>
#include <utility>

#include "model/check.hpp"
#include "model/input_error.hpp"
#include "model/tree_map.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/subprocess.hpp"

namespace rejoin::sim {

namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool kSanitized = true;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer) || \
    __has_feature(memory_sanitizer)
constexpr bool kSanitized = true;
#else
constexpr bool kSanitized = false;
#endif
#else
constexpr bool kSanitized = false;
#endif

constexpr std::size_t kLastWords = 64 * 1024;

// Tasks and replies are sent as a length, in this machine's byte order, and then the bytes.
bool write_frame(const os::Descriptor& socket, ByteView bytes) {
  const std::size_t length = bytes.size();
  return socket.send_all({reinterpret_cast<const std::uint8_t*>(&length), sizeof length}) &&
         socket.send_all(bytes);
}

// What the process has had of processors so far.
std::chrono::nanoseconds time_of(::pid_t process) {
  ::clockid_t clock{};
  ::timespec time{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &time) != 0) return {};
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

// Exit statuses by which a worker says why it ends. A library under test may exit with any status,
// so each counts only together with its last line on standard error.
constexpr int kInputErrorStatus = 2;
constexpr int kOutOfMemoryStatus = 12;
constexpr const char* kInputErrorLine = "input error: ";
constexpr const char* kOutOfMemoryLine = "out of memory (std::bad_alloc)";
constexpr const char* kOutOfMemoryEnding = "out of memory";

std::uint64_t tasks_out_of_memory = 0;
std::terminate_handler inherited_terminate = nullptr;

// In a worker. It allocates nothing.
[[noreturn]] void exit_out_of_memory() {
  ::rlimit data{};
  ::rlimit space{};
  ::getrlimit(RLIMIT_DATA, &data);
  ::getrlimit(RLIMIT_AS, &space);
  const ::rlim_t bytes = std::min(data.rlim_cur, space.rlim_cur);
  std::fputs(kOutOfMemoryLine, stderr);
  if (bytes != RLIM_INFINITY) {
    std::fprintf(stderr, ": %s %llu MiB",
                 bytes == data.rlim_cur ? "one run may take" : "`ulimit -v` allows",
                 static_cast<unsigned long long>(bytes >> 20U));
  }
  std::fputs("\n", stderr);
  ::_exit(kOutOfMemoryStatus);
}

// An allocation that fails in a destructor or a noexcept function cannot be caught.
[[noreturn]] void on_worker_terminate() {
  try {
    if (std::current_exception()) throw;
  } catch (const std::bad_alloc&) {
    exit_out_of_memory();
  } catch (...) {
    inherited_terminate();
  }
  inherited_terminate();
  std::abort();
}

// How many processes the kernel has killed for lack of memory, in any cgroup (Linux 4.13).
std::uint64_t kernel_oom_kills() {
  std::ifstream counters("/proc/vmstat");
  std::uint64_t count = 0;
  for (std::string name; counters >> name >> count;) {
    if (name == "oom_kill") return count;
  }
  return 0;
}

// Throws the InputError that the worker reported, if any.
Workers::Death death_of(os::WaitStatus status, bool hung, std::string words) {
  const std::size_t error = words.rfind(kInputErrorLine);
  if (status.code == kInputErrorStatus && error != std::string::npos) {
    throw InputError(words.substr(error + std::strlen(kInputErrorLine)));
  }
  const bool lacked_memory =
      status.code == kOutOfMemoryStatus && words.find(kOutOfMemoryLine) != std::string::npos;
  return {.hung = hung,
          .last_words = std::move(words),
          .ending = lacked_memory ? kOutOfMemoryEnding : status.text()};
}

// The main loop of a worker process.
void serve(const os::Descriptor& socket, const os::Descriptor& errors, const Work& work,
           std::uint64_t memory_max_bytes) {
  // The parent decides what an interrupt of the terminal means.
  std::signal(SIGINT, SIG_IGN);
  std::signal(SIGTERM, SIG_IGN);
  inherited_terminate = std::set_terminate(on_worker_terminate);
  const ::rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  if (memory_max_bytes != 0 && !kSanitized) {
    // Limits data, not address space: libraries may map much that they never touch.
    ::rlimit memory{};
    ::getrlimit(RLIMIT_DATA, &memory);
    memory.rlim_cur = std::min<::rlim_t>(memory.rlim_cur, memory_max_bytes);
    memory.rlim_max = memory.rlim_cur;
    ::setrlimit(RLIMIT_DATA, &memory);
  }
  for (std::size_t length = 0; socket.read_exactly(&length, sizeof length);) {
    errors.clear();
    try {
      Bytes task(length);
      if (!socket.read_exactly(task.data(), length) || !write_frame(socket, work(task))) return;
    } catch (const std::bad_alloc&) {
      exit_out_of_memory();
    } catch (const InputError& error) {
      std::fprintf(stderr, "%s%s", kInputErrorLine, error.what());
      ::_exit(kInputErrorStatus);
    }
  }
}

}  // namespace

struct Workers::Worker {
  std::optional<os::Subprocess> process;
  os::Descriptor socket;  // tasks one way, replies the other
  os::Descriptor errors;  // its standard error during the current task
  std::uint32_t tasks = 0;
  std::optional<std::uint64_t> task;
  Bytes what;                            // of the task
  bool again = false;                    // the task is retried after a death that did not count
  std::chrono::nanoseconds began{};      // in processor time of the worker
  std::chrono::nanoseconds looked_on{};  // real time since then, while this process ran
  Bytes reply;                           // received so far
};

std::uint64_t Workers::out_of_memory_count() {
  return tasks_out_of_memory;
}

Workers::Workers(const WorkerOptions& options, Work work)
    : options_(options), work_(std::move(work)), workers_(options.count) {
  CHECK_THAT(options.count != 0 && options.tasks_per_process != 0);
  for (Worker& worker : workers_) restart(worker);
}

Workers::~Workers() = default;

void Workers::restart(Worker& worker) {
  worker.process.reset();
  worker.task.reset();
  worker.tasks = 0;
  os::Descriptor theirs;
  std::tie(worker.socket, theirs) = os::Descriptor::socket_pair();
  worker.errors = os::Descriptor::in_memory();
  failed_ = failed_ || !theirs;
  if (failed_) return;
  const os::ProcessOptions options{.input = os::kDevNull,
                                   .output = os::kDevNull,
                                   .errors = worker.errors.get(),
                                   .parent_death_signal = SIGKILL};
  worker.process.emplace(options, [&] {
    // A socket that another process holds open never reports its end.
    for (Worker& each : workers_) each.socket.close();
    serve(theirs, worker.errors, work_, options_.memory_max_bytes);
  });
  if (worker.process->start_error()) failed_ = true;
}

void Workers::submit(std::uint64_t task, Bytes what) {
  ++open_;
  waiting_.push_back({.task = task, .what = std::move(what)});
  hand_out();
}

void Workers::hand_out() {
  for (Worker& worker : workers_) {
    if (waiting_.empty()) return;
    if (worker.task) continue;
    if (worker.tasks == options_.tasks_per_process) restart(worker);
    if (failed_) return;
    // Should it be dead already, its end is read where replies are.
    (void)write_frame(worker.socket, waiting_.front().what);
    worker.task = waiting_.front().task;
    worker.what = std::move(waiting_.front().what);
    worker.again = waiting_.front().again;
    worker.began = time_of(worker.process->id());
    worker.looked_on = {};
    worker.reply.clear();
    ++worker.tasks;
    waiting_.pop_front();
  }
}

std::chrono::nanoseconds Workers::left(const Worker& worker) const {
  const std::chrono::nanoseconds busy = time_of(worker.process->id()) - worker.began;
  return std::min<std::chrono::nanoseconds>(options_.patience - busy,
                                            options_.idle_patience - worker.looked_on);
}

std::optional<Workers::Answer> Workers::next(std::chrono::milliseconds wait) {
  // A stop of this process, or of the machine, is no time that anybody was waited for.
  constexpr std::chrono::nanoseconds kLookMost = std::chrono::seconds(1);
  const Clock::time_point until = Clock::now() + wait;
  while (open_ != 0 && !failed_) {
    const Clock::time_point now = Clock::now();
    std::chrono::nanoseconds pause = std::min<std::chrono::nanoseconds>(until - now, kLookMost);
    std::vector<::pollfd> files;
    std::vector<Worker*> busy;
    for (Worker& worker : workers_) {
      if (!worker.task) continue;
      pause = std::min(pause, left(worker));
      files.push_back({worker.socket.get(), POLLIN, 0});
      busy.push_back(&worker);
    }
    const auto rounded = std::chrono::ceil<std::chrono::milliseconds>(pause).count();
    const int ready =
        ::poll(files.data(), files.size(), static_cast<int>(std::max<std::int64_t>(rounded, 0)));
    if (ready < 0) return std::nullopt;
    const std::chrono::nanoseconds looked =
        std::min<std::chrono::nanoseconds>(Clock::now() - now, kLookMost);
    for (Worker* worker : busy) worker->looked_on += looked;
    for (std::size_t i = 0; ready > 0 && i < files.size(); ++i) {
      if (files[i].revents == 0) continue;
      if (auto answer = read_from(*busy[i])) return answer;
    }
    // Only who has said nothing hangs.
    for (std::size_t i = 0; ready == 0 && i < files.size(); ++i) {
      if (left(*busy[i]) > std::chrono::nanoseconds(0)) continue;
      if (auto answer = bury(*busy[i], true)) return answer;
    }
    if (ready == 0 && Clock::now() >= until) return std::nullopt;
  }
  return std::nullopt;
}

// Takes what is there; an answer when that completes it, or ends the worker.
std::optional<Workers::Answer> Workers::read_from(Worker& worker) {
  std::array<std::uint8_t, 64 * 1024> chunk;  // not cleared: that costs more than most answers
  const ::ssize_t n = worker.socket.read_some(chunk.data(), chunk.size());
  if (n <= 0) return bury(worker, false);
  worker.reply.insert(worker.reply.end(), chunk.begin(), chunk.begin() + n);
  std::size_t length = 0;
  if (worker.reply.size() < sizeof length) return std::nullopt;
  std::memcpy(&length, worker.reply.data(), sizeof length);
  if (worker.reply.size() - sizeof length < length) return std::nullopt;
  Answer out{.task = *worker.task,
             .reply = Bytes(worker.reply.begin() + sizeof length, worker.reply.end()),
             .death = {}};
  worker.task.reset();
  worker.reply.clear();
  --open_;
  hand_out();
  return out;
}

std::optional<Workers::Answer> Workers::bury(Worker& worker, bool hung) {
  if (hung) worker.process->signal(SIGKILL);
  const os::WaitStatus status = worker.process->wait();
  std::optional<Answer> out;
  // SIGKILL comes from outside, usually from a kernel that is short of memory.
  const bool killed = status.signal == SIGKILL;
  if (killed && !worker.again) {
    waiting_.push_front({.task = *worker.task, .what = std::move(worker.what), .again = true});
    oom_kills_ = kernel_oom_kills();
  } else {
    Death death = death_of(status, hung, worker.errors.tail(kLastWords));
    if (killed && !hung && kernel_oom_kills() > oom_kills_) {
      death.ending = kOutOfMemoryEnding;
      death.last_words += "out of memory: the kernel killed the process\n";
    }
    if (death.ending == kOutOfMemoryEnding) ++tasks_out_of_memory;
    out = Answer{.task = *worker.task, .reply = {}, .death = std::move(death)};
    --open_;
  }
  restart(worker);
  hand_out();
  return out;
}

void Workers::abandon() {
  open_ = 0;
  waiting_.clear();
  for (Worker& worker : workers_) {
    if (worker.task) restart(worker);
  }
}

std::uint64_t work_in_order(Workers& workers, const OrderedTasks& tasks) {
  const std::uint64_t ahead_max = std::uint64_t{16} * workers.count();
  std::uint64_t submit = tasks.first;
  std::uint64_t take = tasks.first;
  TreeMap<std::uint64_t, Workers::Answer> early;
  auto ticked = std::chrono::steady_clock::now();
  for (bool go_on = tasks.tick(); go_on && take < tasks.end && !workers.failed();) {
    for (; submit < tasks.end && submit - take < ahead_max; ++submit) {
      workers.submit(submit, tasks.make(submit));
    }
    if (auto answer = workers.next(kTick)) {
      const std::uint64_t number = answer->task;
      early.emplace(number, *std::move(answer));
    }
    while (go_on && early.contains(take)) go_on = tasks.take(early.extract(take++).mapped());
    if (const auto now = std::chrono::steady_clock::now(); go_on && now - ticked >= kTick) {
      ticked = now;
      go_on = tasks.tick();
    }
  }
  if (workers.open() != 0) workers.abandon();
  return take;
}

}  // namespace rejoin::sim
