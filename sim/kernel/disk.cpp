#include "sim/kernel/disk.hpp"

#include <algorithm>
#include <utility>

#include "model/check.hpp"
#include "model/hash.hpp"
#include "model/math.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"

namespace rejoin::sim {
namespace {

// Attempts of draws that a crash makes; operations count from 0 and stay far below.
constexpr std::uint64_t kTornTail = ~std::uint64_t{0};
constexpr std::uint64_t kInFlight = std::uint64_t{1} << 63U;
constexpr std::uint64_t kLostReplace = std::uint64_t{1} << 62U;

}  // namespace

std::uint32_t Disk::open(std::string_view name) {
  if (last_opened_ < files_.size() && *files_[last_opened_].name == name) return last_opened_;
  if (const auto it = names_.find(name); it != names_.end()) return last_opened_ = it->second;
  const auto index = static_cast<std::uint32_t>(files_.size());
  const auto named = names_.emplace(name, index).first;
  File& file = files_.emplace_back();
  file.name = &named->first;
  file.name_hash = hash64(name);
  return index;
}

std::uint64_t Disk::draw_for(const File& file, std::uint64_t attempt, Draw kind) const {
  const std::uint64_t what = mix(file.name_hash, life_);
  return draw({.seed = seed_,
               .domain = Domain::disk,
               .who = host_.value,
               .what = kind == Draw::latency ? what : mix(what, static_cast<std::uint64_t>(kind)),
               .attempt = attempt});
}

std::uint64_t Disk::draw_by(std::uint64_t key, const File& file, std::uint64_t attempt,
                            Draw kind) const {
  const std::uint64_t what = mix(mix(file.name_hash, life_), static_cast<std::uint64_t>(kind));
  return draw({.seed = seed_,
               .domain = Domain::disk,
               .who = host_.value,
               .what = mix(what, key),
               .attempt = attempt});
}

void Disk::provision(std::string_view name, const Shared<Bytes>& data) {
  File& file = files_[open(name)];
  file.generations.assign(
      1, {.content = data, .durable = data.size(), .exists = true, .exists_durably = true});
  file.current = 0;
  file.flushing = data.size();
  file.is_preloaded = has_sized_values_;
}

void Disk::append(std::string_view name, ByteView data) {
  File& file = files_[open(name)];
  Generation& last = file.generations.back();
  last.exists = true;
  Bytes& content = last.content.edit();
  content.insert(content.end(), data.begin(), data.end());
  file.append_cost += uniform(draw_for(file, file.operations++), options_->append);
}

// ---- Requests --------------------------------------------------------------------------------

Disk::Requested Disk::request(MonotonicTime now, std::uint32_t index, const Pending& pending,
                              std::uint64_t bytes, DurationRange latency) {
  File& file = files_[index];
  ++file.operations;
  Timing& timing = file.pending.emplace_back(pending).timing;
  timing.number = ++requests_;
  timing.transfer = transfer_time(bytes, options_->bandwidth_bytes_per_s);
  timing.latency = uniform(draw_for(file, pending.ordinal), latency);
  if (timing.latency > 0ns)
    counts_.note(
        {Interference::Kind::slow_disk, {}, host_, host_, timing.transfer + timing.latency});
  if (!troubles_.empty()) [[unlikely]]
    timing.slowness = slowness(file, file.pending.back(), true);
  timing.transferred_at = busy_until_ = std::max(now, busy_until_) + timing.slow_transfer();
  timing.ready_at = busy_until_ + timing.slow_latency();
  timing.done_at = file.last_done = std::max<MonotonicTime>(timing.ready_at, file.last_done + 1ns);
  if (file.last_done - now > kSlowOperation) slow_until_ = std::max(slow_until_, file.last_done);
  return {
      .done_at = file.last_done, .file = index, .ordinal = pending.ordinal, .sync = pending.sync};
}

Disk::Requested Disk::sync(MonotonicTime now, std::string_view name, IoToken token) {
  const std::uint32_t index = open(name);
  File& file = files_[index];
  const Generation& last = file.generations.back();
  const std::uint64_t bytes = last.content.size() - file.flushing;
  Pending pending{.op = DiskOp::sync,
                  .token = token,
                  .length = last.content.size(),
                  .missing = !last.exists,
                  .sync = last.exists ? ++syncs_ : 0,
                  .ordinal = file.operations};
  if (!is_honest()) {
    decide(file, pending, bytes);
    if (pending.fate == Fate::no_room) pending.length = file.flushing + room(file);
  }
  const std::uint64_t charged =
      size_of(ByteView(*last.content).last(static_cast<std::size_t>(bytes)));
  file.flushing = pending.length;
  const Duration appends = std::exchange(file.append_cost, Duration{});
  const DurationRange latency{options_->sync.min + appends, options_->sync.max + appends};
  return request(now, index, pending, charged, latency);
}

Disk::Requested Disk::read(MonotonicTime now, std::string_view name, IoToken token) {
  const std::uint32_t index = open(name);
  const File& file = files_[index];
  const Generation& last = file.generations.back();
  Pending pending{.op = DiskOp::read,
                  .token = token,
                  .length = last.content.size(),
                  .missing = !last.exists,
                  .ordinal = file.operations};
  if (!is_honest()) decide(file, pending, pending.length);
  // A preloaded cluster stands for one that has long been running, so its first start is free.
  const bool is_free = std::exchange(files_[index].is_preloaded, false);
  const std::uint64_t charged = is_free ? 0 : size_of(*last.content);
  bytes_read_ += charged;
  return request(now, index, pending, charged, options_->read);
}

Disk::Requested Disk::replace(MonotonicTime now, std::string_view name, ByteView data,
                              IoToken token) {
  const std::uint32_t index = open(name);
  File& file = files_[index];
  Pending pending{.op = DiskOp::replace,
                  .token = token,
                  .length = data.size(),
                  .sync = ++syncs_,
                  .ordinal = file.operations};
  if (!is_honest()) decide(file, pending, data.size());
  file.generations.push_back({.content = Bytes(data.begin(), data.end()), .exists = true});
  file.flushing = data.size();
  file.append_cost = Duration{};
  return request(now, index, pending, size_of(data), options_->sync);
}

Disk::Requested Disk::remove(MonotonicTime now, std::string_view name, IoToken token) {
  const std::uint32_t index = open(name);
  File& file = files_[index];
  Pending pending{.op = DiskOp::remove,
                  .token = token,
                  .missing = !file.generations.back().exists,
                  .ordinal = file.operations};
  if (!is_honest()) decide(file, pending, 0);
  file.generations.emplace_back();
  file.flushing = 0;
  file.append_cost = Duration{};
  return request(now, index, pending, 0, options_->sync);
}

// ---- Completions -----------------------------------------------------------------------------

Disk::Completed Disk::complete(std::uint32_t index) {
  File& file = files_[index];
  CHECK_THAT(!file.pending.empty());
  const Pending pending = std::move(file.pending.front());
  file.pending.erase(file.pending.begin());
  Completed completed;
  completed.done.token = pending.token;
  completed.sync = pending.sync;
  if (pending.missing) completed.done.status = IoStatus::not_found;
  if (pending.op == DiskOp::flush) {
    finish_flush(pending, completed);
  } else if (pending.op == DiskOp::read) {
    // Invariant 1: what was requested before has completed, so `current` is what it is about.
    const Bytes& content = *file.generations[file.current].content;
    const auto length = static_cast<std::ptrdiff_t>(std::min(pending.length, content.size()));
    completed.done.data.assign(content.begin(), content.begin() + length);
    if (pending.fate != Fate::honest) finish_read(file, pending, completed);
  } else if (pending.fate != Fate::honest) {
    finish_troubled(file, pending, completed);
  } else if (pending.op != DiskOp::sync || !pending.missing) {
    finish(file, pending, completed);
  }
  return completed;
}

// Does what was asked for.
void Disk::finish(File& file, const Pending& pending, Completed& completed) {
  DurableWrite write{.op = pending.op, .file_hash = file.name_hash};
  // What was lost before stays behind: this generation is on the disk now.
  const std::size_t behind = file.current + (pending.op == DiskOp::sync ? 0 : 1);
  file.generations.erase(file.generations.begin(),
                         file.generations.begin() + static_cast<std::ptrdiff_t>(behind));
  file.current = 0;
  Generation& current = file.generations.front();
  if (behind == 0) write.offset = current.durable;
  current.exists_durably = pending.op != DiskOp::remove;
  // A replace that failed may have taken away what a later request was about.
  current.durable = std::clamp<std::uint64_t>(pending.length, write.offset, current.content.size());
  write.length = current.durable - write.offset;
  const ByteView written = ByteView(*current.content).subspan(write.offset, write.length);
  write.bytes_hash = hash64(written);
  bytes_written_ += size_of(written);
  completed.writes.push_back(write);
  if (pending.op != DiskOp::sync) note(Harm::replaced, *file.name);
}

// ---- Crashes ---------------------------------------------------------------------------------

// Which generation the replaces and removes under way leave as the process would see it.
std::size_t Disk::carried_out(File& file) const {
  std::size_t done = 0;
  for (const Pending& pending : file.pending) {
    if (pending.op != DiskOp::replace && pending.op != DiskOp::remove) continue;
    // In order: a later one cannot have been carried out when an earlier one was not.
    if (pending.fate == Fate::failed_undone || pending.fate == Fate::no_room) break;
    if (draw_for(file, kInFlight + done) % 2 == 0) break;
    Generation& generation = file.generations[file.current + ++done];
    generation.durable = pending.length;
    generation.exists_durably = pending.op == DiskOp::replace;
  }
  return file.current + done;
}

// Leaves the generation that a crash of the machine leaves, with what survives of its tail.
DurableWrite Disk::settle(File& file) {
  std::size_t chosen = 0;
  while (chosen < file.current && draw_for(file, kLostReplace + chosen) % 2 != 0) ++chosen;
  if (chosen == file.current) chosen = carried_out(file);
  const std::size_t written = file.generations[chosen].content.size();
  // A full disk takes no dirty pages either.
  if (!is_honest() && chosen + 1 == file.generations.size()) {
    Generation& last = file.generations[chosen];
    const std::uint64_t free = std::min<std::uint64_t>(room(file), last.content.size());
    last.content.edit().resize(std::min<std::uint64_t>(
        last.content.size(), std::max<std::uint64_t>(last.durable, file.flushing + free)));
  }
  Generation kept = std::move(file.generations[chosen]);
  std::size_t offset = chosen == 0 ? kept.durable : 0;
  bool has_lost_sectors = false;
  if (tears(file)) {
    if (kept.content.size() > kept.durable) note(Harm::torn, *file.name);
    const auto whole = kept.content;
    tear_sectors(file, kept);
    has_lost_sectors = *kept.content != *whole;
  } else {
    const std::uint64_t tail = kept.content.size() - kept.durable;
    kept.durable += below(draw_for(file, kTornTail), tail + 1);
    kept.content.edit().resize(kept.durable);
  }
  if (kept.durable < std::exchange(kept.promised, 0) || chosen < file.current ||
      !kept.holes.empty())
    note(Harm::damaged, *file.name);
  if (kept.durable < written || chosen + 1 < file.generations.size() || has_lost_sectors)
    note(Harm::unsynced_lost, *file.name);
  for (const auto& [from, to] : std::exchange(kept.holes, {})) {
    std::fill(kept.content.edit().begin() + static_cast<std::ptrdiff_t>(from),
              kept.content.edit().begin() + static_cast<std::ptrdiff_t>(to), std::uint8_t{0});
    offset = std::min(offset, from);
  }
  kept.exists_durably = kept.exists_durably || kept.durable != 0;
  kept.exists = kept.exists_durably;
  file.generations.clear();
  file.generations.push_back(std::move(kept));
  file.current = 0;
  const ByteView survived = ByteView(*file.generations.front().content).subspan(offset);
  return {.op = DiskOp::torn,
          .file_hash = file.name_hash,
          .offset = offset,
          .length = survived.size(),
          .bytes_hash = hash64(survived)};
}

// A process that dies leaves its page cache, but no half of a replace.
std::optional<DurableWrite> Disk::settle_process(File& file) {
  if (file.generations.size() == file.current + 1) return std::nullopt;
  const std::size_t left = carried_out(file);
  const bool replaced = left != file.current;
  file.generations.resize(left + 1);
  if (!replaced) return std::nullopt;
  file.generations.erase(file.generations.begin(),
                         file.generations.begin() + static_cast<std::ptrdiff_t>(left));
  file.current = 0;
  const Generation& now = file.generations.front();
  return DurableWrite{.op = DiskOp::torn,
                      .file_hash = file.name_hash,
                      .offset = 0,
                      .length = now.durable,
                      .bytes_hash = hash64(ByteView(*now.content).first(now.durable))};
}

std::vector<DurableWrite> Disk::crash(CrashScope scope) {
  slow_until_ = {};
  std::vector<DurableWrite> writes;
  // By name: the order of files_ is that of first use, which is as good, but this one is stable.
  for (const auto& [name, index] : names_) {
    File& file = files_[index];
    const Generation& first = file.generations.front();
    const bool in_doubt =
        file.generations.size() > 1 || first.content.size() > first.durable || !first.holes.empty();
    const bool created = first.exists && !first.exists_durably;
    if (scope == CrashScope::process) {
      if (const auto write = settle_process(file)) writes.push_back(*write);
    } else if (in_doubt || created) {
      writes.push_back(settle(file));
    }
    file.pending.clear();
    file.flushing = file.generations.back().durable;
    file.append_cost = Duration{};
    file.operations = 0;
    file.last_done = MonotonicTime{};
  }
  for (const DurableWrite& write : writes) bytes_written_ += write.length;
  busy_until_ = MonotonicTime{};
  ++life_;
  return writes;
}

void Disk::wipe() {
  while (!harmed_.empty()) note(Harm::replaced, std::string(*harmed_.begin()));
  paths_.clear();
  damaged_.clear();
  has_shown_damage_ = false;
  names_.clear();
  files_.clear();
}

void Disk::wipe(const std::function<bool(std::string_view file)>& is_lost, bool is_arbitrary) {
  for (const auto& [name, index] : names_) {
    if (!is_lost(name)) continue;
    note(is_arbitrary ? Harm::removed : Harm::replaced, name);
    files_[index].generations.assign(1, Generation{});
    files_[index].current = 0;
    files_[index].flushing = 0;
  }
}

std::vector<std::string> Disk::file_names() const {
  std::vector<std::string> out;
  for (const auto& [name, index] : names_) out.push_back(name);
  return out;
}

std::string_view Disk::contents_of(std::string_view file) const {
  const auto name = names_.find(file);
  if (name == names_.end()) return {};
  const Bytes& content = *files_[name->second].generations.back().content;
  return {reinterpret_cast<const char*>(content.data()), content.size()};
}

TreeMap<std::string, Bytes> Disk::durable_files() const {
  TreeMap<std::string, Bytes> out;
  for (const auto& [name, index] : names_) {
    const Generation& durable = files_[index].generations.front();
    if (!durable.exists_durably) continue;
    const auto length = static_cast<std::ptrdiff_t>(durable.durable);
    Bytes& content = out[name];
    content.assign(durable.content.begin(), durable.content.begin() + length);
    for (const auto& [from, to] : durable.holes) {
      std::fill(content.begin() + static_cast<std::ptrdiff_t>(from),
                content.begin() + static_cast<std::ptrdiff_t>(to), std::uint8_t{0});
    }
  }
  return out;
}

}  // namespace rejoin::sim
