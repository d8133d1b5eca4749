#include "sim/serve/real_disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin::serve {

namespace {

constexpr std::size_t kDiskThreads = 3;  // the Raft log, the store, and a snapshot

void put_pointer(const os::Descriptor& pipe, void* pointer) {
  const bool is_written =
      pipe.write_all({reinterpret_cast<const std::uint8_t*>(&pointer), sizeof pointer});
  CHECK_THAT(is_written);
}

// Null if the pipe is closed, or is empty and does not block.
void* take_pointer(const os::Descriptor& pipe) {
  void* pointer = nullptr;
  return pipe.read_exactly(static_cast<void*>(&pointer), sizeof pointer) ? pointer : nullptr;
}

IoStatus read_file(const std::string& path, bool syncs, Bytes& out) {
  const auto file = os::Descriptor::open(path, O_RDONLY);
  if (!file) return errno == ENOENT ? IoStatus::not_found : IoStatus::failed;
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) return IoStatus::failed;
  if (syncs && (::fdatasync(file.get()) != 0 || !sync_directory_of(path))) return IoStatus::failed;
  out.resize(static_cast<std::size_t>(status.st_size));
  return file.read_exactly(out.data(), out.size()) ? IoStatus::ok : IoStatus::failed;
}

}  // namespace

std::string escaped_file_name(std::string_view name) {
  std::string out;
  for (const char c : name) {
    const bool is_plain = c != '/' && c != '%' && c > ' ' && (c != '.' || !out.empty());
    out += is_plain ? std::string(1, c) : fmt::format("%{:02x}", static_cast<std::uint8_t>(c));
  }
  return out;
}

bool sync_directory_of(const std::string& path) {
  const auto directory =
      os::Descriptor::open(std::filesystem::path(path).parent_path() / ".", O_RDONLY | O_DIRECTORY);
  return directory && ::fsync(directory.get()) == 0;
}

bool replace_file(const std::string& path, ByteView content, bool syncs) {
  const std::string part = path + "%new";  // one name, so that crashes leave at most one behind
  const auto file = os::Descriptor::open(part, O_WRONLY | O_CREAT | O_TRUNC);
  return file && file.write_all(content) && (!syncs || ::fsync(file.get()) == 0) &&
         ::rename(part.c_str(), path.c_str()) == 0 && (!syncs || sync_directory_of(path));
}

RealDisk::RealDisk(Loop& loop, std::string directory, bool syncs,
                   std::function<void(const IoDone&)> done)
    : directory_(std::move(directory)), syncs_(syncs), done_(std::move(done)) {
  ::fcntl(finished_.first.get(), F_SETFL, O_NONBLOCK);
  loop.watch(finished_.first.get(), [this] { on_finished(); });
  while (workers_.size() < kDiskThreads) {
    workers_.emplace_back([this] {
      while (auto* const file = static_cast<File*>(take_pointer(work_.first))) {
        file->running->io.status = perform(*file, *file->running);
        if (file->running->io.status == IoStatus::failed) error_ = errno;
        put_pointer(finished_.second, file);
      }
    });
  }
}

RealDisk::~RealDisk() {
  work_.second.close();
  for (std::thread& worker : workers_) worker.join();
  for (auto& [name, file] : files_) {
    for (Job& job : file.jobs) {
      if (&job != file.running) job.io.status = perform(file, job);
      if (job.io.status == IoStatus::failed) break;
    }
    Job last{Kind::sync, {}};
    if (file.writer) (void)perform(file, last);
  }
}

void RealDisk::append(File& file, ByteView data) {
  if (file.has_failed) return;
  if (!file.writer) file.writer = os::Descriptor::open(file.path, O_WRONLY | O_CREAT | O_APPEND);
  file.has_failed = !file.writer || !file.writer.write_all(data);
  if (file.has_failed) error_ = errno;
}

void RealDisk::submit(Kind kind, std::string_view name, ByteView data, IoToken token) {
  File& file = files_[std::string(name)];
  if (file.path.empty()) file.path = directory_ + "/" + escaped_file_name(name);
  const auto is_sync = [](const Job& job) { return job.kind == Kind::sync; };
  if (kind == Kind::append && algo::all_of(file.jobs, is_sync)) return append(file, data);
  file.jobs.push_back({kind, {token, IoStatus::ok, Bytes(data.begin(), data.end())}});
  if (file.running == nullptr) start_next(file);
}

void RealDisk::start_next(File& file) {
  for (; !file.jobs.empty() && file.jobs.front().kind == Kind::append; file.jobs.pop_front())
    append(file, file.jobs.front().io.data);
  file.running = file.jobs.empty() ? nullptr : &file.jobs.front();
  if (file.running == nullptr) return;
  if (file.running->kind == Kind::sync) append(file, {});  // opens it on this thread
  put_pointer(work_.second, &file);
}

void RealDisk::on_finished() {
  auto* const file = static_cast<File*>(take_pointer(finished_.first));
  if (file == nullptr) return;
  Job job = std::move(file->jobs.front());
  file->jobs.pop_front();
  if (job.kind != Kind::read) {
    job.io.data.clear();
    file->has_failed = file->has_failed || job.io.status == IoStatus::failed;
    if (file->has_failed) job.io.status = IoStatus::failed;
  }
  start_next(*file);
  done_(job.io);
}

IoStatus RealDisk::perform(File& file, Job& job) {
  bool is_done = true;
  switch (job.kind) {
    case Kind::read:
      return read_file(file.path, syncs_, job.io.data);
    case Kind::append:
      append(file, job.io.data);
      break;
    case Kind::sync:
      is_done = !syncs_ || !file.writer ||
                (::fdatasync(file.writer.get()) == 0 &&
                 (std::exchange(file.is_entry_durable, true) || sync_directory_of(file.path)));
      break;
    case Kind::replace:
      file.writer.close();
      is_done = replace_file(file.path, job.io.data, syncs_);
      break;
    case Kind::remove:
      file.writer.close();
      file.is_entry_durable = false;
      if (::unlink(file.path.c_str()) != 0)
        return errno == ENOENT ? IoStatus::not_found : IoStatus::failed;
      is_done = !syncs_ || sync_directory_of(file.path);
      break;
  }
  return is_done ? IoStatus::ok : IoStatus::failed;
}

}  // namespace rejoin::serve
