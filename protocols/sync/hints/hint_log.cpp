#include "protocols/sync/hints/hint_log.hpp"

#include <utility>

#include "model/check.hpp"

namespace rejoin::sync_detail {

namespace {

using HintReader = wal::LogReader<HintFormat>;

// The head and its hints came in one replace: no crash explains that they do not read.
bool read_head(HintReader& reader, HintContent& out) {
  const std::optional<HintEntry> head = reader.next();
  if (!head || head->kind != HintEntryKind::head) return false;
  out.life = head->life;
  out.last = head->number;
  for (std::uint64_t n = 0; n < head->count; ++n) {
    std::optional<HintEntry> entry = reader.next();
    if (!entry || entry->kind != HintEntryKind::held) return false;
    const std::uint64_t seq = entry->hint.seq;
    const bool ascends = out.hints.empty() || out.hints.rbegin()->first < seq;
    if (!ascends || seq > head->number) return false;
    out.hints.emplace(seq, std::move(entry->hint));
  }
  return true;
}

// False when the entry cannot follow what was read before it.
bool take(HintEntry entry, HintContent& out) {
  switch (entry.kind) {
    case HintEntryKind::keep:
      if (entry.hint.seq != entry.number) return false;
      out.hints.emplace(entry.number, std::move(entry.hint));
      break;
    case HintEntryKind::end:
      if (out.hints.erase(entry.ended) == 0) return false;
      break;
    case HintEntryKind::head:
    case HintEntryKind::held:
    case HintEntryKind::mark:
      return false;
  }
  out.last = entry.number;
  return true;
}

}  // namespace

HintContent read_hints(ByteView file) {
  HintContent out;
  HintReader reader(HintFormat::kKind, file);
  if (!read_head(reader, out)) {
    out.damage = reader.damaged_head(reader.good_bytes());
    return out;
  }
  out.damage = reader.replay(out.last, out.last, [&out](HintEntry entry, std::uint64_t number) {
    return entry.number == number && take(std::move(entry), out);
  });
  return out;
}

// ---- The file ------------------------------------------------------------------------------

void HintLog::start() {
  life_ = wal::draw_life(env_, "life of hints");
  if (durable_kept_) return env_.read(kHintFile, kReadHints);
  ready_ = true;
}

HintLog::Progress HintLog::on_io(const IoDone& done) {
  if (done.status == IoStatus::failed) {
    env_.halt_with(HaltCode::disk_failed, "the disk of the hints failed");
    return Progress::none;
  }
  if (done.token == kReadHints) {
    load(done);
    return Progress::none;
  }
  log_.complete(done.token);
  const Progress progress = ready_ ? Progress::durable : Progress::recovered;
  ready_ = true;
  continue_file();
  return progress;
}

void HintLog::load(const IoDone& done) {
  if (done.status == IoStatus::ok) {
    HintContent content = read_hints(done.data);
    if (tail_check_.needs_reread(done.data, content.damage))
      return env_.read(kHintFile, kReadHints);
    if (content.damage && !content.damage->torn) {
      return wal::halt_as_corrupt(env_, bus_, "sync.hints", *content.damage);
    }
    if (content.damage) wal::report_cut(bus_, "sync.hints", *content.damage, content.last);
    life_ = content.life;
    last_ = content.last;
    hints_ = std::move(content.hints);
    if (!hints_.empty()) bus_.probe("hints: recovered from disk");
    for (const auto& [seq, hint] : hints_) retained_.set(retained_.get() + size_of(hint));
  }
  if (bus_.is_audited()) {
    fact::HintsRecovered found;
    for (const auto& [seq, hint] : hints_) found.seqs.push_back(seq);
    bus_.publish(found);
  }
  replace_file();
}

std::uint64_t HintLog::keep(Hint hint) {
  CHECK_THAT(ready_);
  const std::uint64_t seq = last_ + 1;
  hint.seq = seq;
  bus_.publish(fact::HintStored{
      .owner = hint.owner, .key = hint.record.key, .origin = hint.record.origin, .seq = seq});
  HintEntry entry{.kind = HintEntryKind::keep, .hint = hint};
  retained_.set(retained_.get() + size_of(hint));
  // First: the append may write the file anew, from the hints that are here.
  hints_.emplace(seq, std::move(hint));
  append(entry);
  return seq;
}

void HintLog::end(std::uint64_t seq, const std::string& how) {
  const auto at = hints_.find(seq);
  CHECK_THAT(at != hints_.end());
  bus_.publish(fact::HintEnded{.owner = at->second.owner,
                               .key = at->second.record.key,
                               .origin = at->second.record.origin,
                               .how = how});
  retained_.set(retained_.get() - size_of(at->second));
  hints_.erase(at);
  HintEntry entry{.kind = HintEntryKind::end, .ended = seq};
  append(entry);
}

void HintLog::append(HintEntry& entry) {
  entry.number = ++last_;
  if (!durable_kept_) return;
  entry.synced = log_.synced();
  log_.append(entry);
  continue_file();
}

void HintLog::replace_file() {
  Writer file;
  const auto add = [&](HintEntry entry) {
    entry.synced = last_;
    wal::write_frame(file, HintFormat::kKind, file.size(), entry);
  };
  add({.kind = HintEntryKind::head, .number = last_, .count = hints_.size(), .life = life_});
  for (const auto& [seq, hint] : hints_) add({.kind = HintEntryKind::held, .hint = hint});
  fresh_bytes_ = env_.size_of(file.view());
  log_.replace(file.view(), last_, kReplaceHints);
}

// Starts what the file waits for, if it is free: to be rid of what has ended, else its next sync.
void HintLog::continue_file() {
  if (!log_.idle() || last_ == log_.synced()) return;
  const std::uint64_t grown = log_.size_bytes() - fresh_bytes_;
  if (grown > waste_bytes_max_ && grown > fresh_bytes_) return replace_file();
  log_.sync(last_, kSyncHints);
}

}  // namespace rejoin::sync_detail
