#include "protocols/membership/swim/view.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/math.hpp"
#include "model/mutant.hpp"

namespace rejoin::membership::swim {

using fact::Health;

namespace {

// So that a message with its gossip fits into a datagram.
constexpr std::size_t kRumorsPerMessage = 48;

// The confirmations that bring a suspicion down to its minimum.
std::uint64_t confirmations_wanted(const ViewOptions& options, std::uint64_t members) {
  const std::int64_t wanted = options.suspicion_mult - 2;
  if (options.suspicion_max_mult == 1 || wanted < 1) return 0;
  return members < static_cast<std::uint64_t>(wanted) + 2 ? 0 : static_cast<std::uint64_t>(wanted);
}

// `duration` times log(a) / log(b), with that ratio rounded to thousandths.
Duration times_log_ratio(Duration duration, std::uint64_t a, std::uint64_t b) {
  const std::uint64_t thousandths = (log_q32(a) * 1000 + log_q32(b) / 2) / log_q32(b);
  return duration / 1000 * static_cast<std::int64_t>(thousandths);
}

}  // namespace

Duration suspicion_timeout(const ViewOptions& options, std::uint64_t members,
                           std::uint64_t confirmations) {
  const Duration least = times_log_ratio(options.interval * options.suspicion_mult,
                                         std::max<std::uint64_t>(members, 10), 10);
  const std::uint64_t wanted = confirmations_wanted(options, members);
  if (confirmations >= wanted) return least;
  const Duration most = least * options.suspicion_max_mult;
  return most - times_log_ratio(most - least, confirmations + 1, wanted + 1);
}

std::int64_t retransmit_limit(const ViewOptions& options, std::uint64_t members) {
  std::int64_t digits = 0;  // ceil(log10(members + 1))
  for (; members != 0; members /= 10) ++digits;
  return options.retransmit_mult * digits;
}

bool View::apply(const Rumor& rumor) {
  if (!is_member(host_.cluster, rumor.member)) return false;
  if (rumor.health == Health::alive && rumor.version == 0) return false;
  Entry& entry = entries_.try_emplace(rumor.member.node, Entry{.rumor = {.member = rumor.member}})
                     .first->second;
  Rumor& known = entry.rumor;
  if (rumor.version < known.version) return false;
  if (rumor.member.node == host_.self) return refute(rumor, entry);
  const bool is_newer = rumor.version > known.version;
  if (rumor.health == Health::alive) {
    if (is_newer || (MUTANT("swim-stale-alive") && known.health == Health::down))
      adopt(rumor, entry);
  } else if (known.health == Health::down) {
    known.version = rumor.version;
  } else if (is_newer || rumor.health > known.health) {
    adopt(rumor, entry);
  } else {
    confirm(rumor, entry);
  }
  return false;
}

// A higher version with `alive` comes from before this process started.
bool View::refute(const Rumor& rumor, Entry& self) {
  if (rumor.health == Health::alive && rumor.version == self.rumor.version) return false;
  if (MUTANT("swim-no-refutation") && rumor.health != Health::alive) return false;
  self.rumor.version = rumor.version + 1;
  enqueue(self.rumor);
  return true;
}

void View::confirm(const Rumor& rumor, Entry& entry) {
  if (entry.accusers.size() > confirmations_wanted(options_, entry.members)) return;
  if (algo::count(entry.accusers, rumor.accuser) != 0) return;
  entry.accusers.push_back(rumor.accuser);
  enqueue(rumor);
}

void View::adopt(const Rumor& rumor, Entry& entry) {
  host_.audit(
      std::pair(rumor.version, rumor.health) > std::pair(entry.rumor.version, entry.rumor.health),
      "a rumor overrides only a lower version, or better health at its own");
  const bool has_changed = entry.rumor.health != rumor.health;
  entry = {.rumor = rumor, .since = host_.env.now()};
  if (rumor.health == Health::suspect) {
    entry.accusers.push_back(rumor.accuser);
    entry.members = size();
  }
  enqueue(rumor);
  if (has_changed) host_.report(rumor.member.node, rumor.health, rumor.version);
}

MonotonicTime View::expiry_of(const Entry& entry) const {
  return entry.since + suspicion_timeout(options_, entry.members, entry.accusers.size() - 1);
}

void View::expire() {
  for (auto& [node, entry] : entries_) {
    if (entry.rumor.health != Health::suspect || host_.env.now() < expiry_of(entry)) continue;
    adopt({.member = entry.rumor.member, .health = Health::down, .version = entry.rumor.version},
          entry);
  }
}

std::optional<MonotonicTime> View::next_expiry() const {
  std::optional<MonotonicTime> next;
  for (const auto& [node, entry] : entries_) {
    if (entry.rumor.health == Health::suspect)
      next = std::min(next.value_or(kForever), expiry_of(entry));
  }
  return next;
}

void View::forget(NodeId node) {
  entries_.erase(node);
  algo::erase_if(queue_, [node](const Queued& each) { return each.rumor.member.node == node; });
}

Health View::health_of(NodeId node) const {
  const auto at = entries_.find(node);
  return at == entries_.end() ? Health::alive : at->second.rumor.health;
}

Duration View::down_for(NodeId node) const {
  return health_of(node) == Health::down ? host_.env.now() - entries_.at(node).since : Duration{};
}

std::vector<NodeId> View::down() const {
  std::vector<NodeId> out;
  for (const auto& [node, entry] : entries_) {
    if (entry.rumor.health == Health::down) out.push_back(node);
  }
  return out;
}

std::uint64_t View::size() const {
  std::uint64_t size = host_.cluster.members.size();
  const MonotonicTime long_ago = host_.env.now() - options_.forget_after;
  for (const auto& [node, entry] : entries_) {
    if (size > 1 && entry.rumor.health == Health::down && entry.since < long_ago) --size;
  }
  return size;
}

Rumor View::suspicion_of(MemberId member) const {
  const auto at = entries_.find(member.node);
  return {.member = member,
          .health = Health::suspect,
          .version = at == entries_.end() ? 0 : at->second.rumor.version,
          .accuser = host_.self};
}

std::vector<Rumor> View::all() const {
  std::vector<Rumor> out;
  out.reserve(entries_.size());
  for (const auto& [node, entry] : entries_) out.push_back(entry.rumor);
  return out;
}

void View::enqueue(const Rumor& rumor) {
  algo::erase_if(queue_,
                 [&rumor](const Queued& each) { return each.rumor.member == rumor.member; });
  queue_.insert(queue_.begin(), {.rumor = rumor});
}

std::vector<Rumor> View::take_gossip() {
  std::vector<Rumor> out;
  if (queue_.empty()) return out;
  const auto rest =
      queue_.begin() + static_cast<std::ptrdiff_t>(std::min(queue_.size(), kRumorsPerMessage));
  for (auto each = queue_.begin(); each != rest; ++each) {
    out.push_back(each->rumor);
    ++each->sent;
  }
  std::inplace_merge(queue_.begin(), rest, queue_.end(),
                     [](const Queued& a, const Queued& b) { return a.sent < b.sent; });
  const std::int64_t limit = retransmit_limit(options_, size());
  while (!queue_.empty() && queue_.back().sent >= limit) queue_.pop_back();
  return out;
}

}  // namespace rejoin::membership::swim
