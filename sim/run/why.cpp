#include "sim/run/why.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "model/run_events.hpp"

namespace rejoin::sim {

namespace {

std::string at_text(MonotonicTime at) {
  return to_seconds_text(at);
}

std::string names(const std::vector<NodeId>& nodes) {
  std::string out;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    out += (i == 0 ? "" : i + 1 == nodes.size() ? " and " : ", ") + to_name(nodes[i]);
  }
  return out;
}

const Span* during(const std::vector<Span>& spans, MonotonicTime from, MonotonicTime to) {
  const auto found = std::find_if(spans.rbegin(), spans.rend(), [&](const Span& span) {
    return span.from <= to && (!span.until || *span.until >= from);
  });
  return found == spans.rend() ? nullptr : &*found;
}

std::string capital(std::string text) {
  if (text.starts_with("the ") || text.starts_with("a ")) text.front() -= 'a' - 'A';
  return text;
}

const Span* throughout(const std::vector<Span>& spans, MonotonicTime from, MonotonicTime to) {
  const Span* const span = during(spans, from, to);
  return span != nullptr && span->from <= from && (!span->until || *span->until >= to) ? span
                                                                                       : nullptr;
}

constexpr std::string_view kNothingSince = "nothing has brought it since";

// Why one replica lacks a write, now.
class Lack {
 public:
  Lack(const Journeys& journeys, const Schedule& schedule, RequestId write, NodeId node)
      : journeys_(journeys),
        schedule_(schedule),
        write_(*journeys.world().find_write(write)),
        journey_(journeys.of_write(write)),
        story_(journeys.of_node(node)),
        node_(node) {
    const auto at = journey_.replicas.find(node);
    if (at != journey_.replicas.end()) here_ = &at->second;
  }

  // `it`: how to call the write where a sentence of its own begins.
  [[nodiscard]] std::string says(std::string_view it) {
    it_ = it;
    if (std::string elsewhere = kept_elsewhere(); !elsewhere.empty()) return elsewhere;
    std::string out = first_broken();
    if (broke_) out += since(*broke_);
    return out;
  }

 private:
  // A direct read may ask a member that has no copy to keep.
  [[nodiscard]] std::string kept_elsewhere() const {
    const World& world = journeys_.world();
    std::vector<NodeId> owners = world.map().owners_of(journey_.partition);
    if (owners.empty() || !world.node(node_).member ||
        std::find(owners.begin(), owners.end(), node_) != owners.end()) {
      return {};
    }
    std::stable_sort(owners.begin(), owners.end());
    return to_name(node_) + " does not own " + to_name(journey_.partition) + " (" + names(owners) +
           (owners.size() == 1 ? " does" : " do") + "), so nobody keeps a copy up to date there";
  }

  // Sets `broke_`, unless nothing could have mended it yet.
  std::string first_broken() {
    const Holding* const lost =
        here_ == nullptr || here_->holdings.empty() ? nullptr : &here_->holdings.back();
    const Refusal* const refused =
        here_ == nullptr || here_->refusals.empty() ? nullptr : &here_->refusals.back();
    if (refused != nullptr && (lost == nullptr || refused->at >= lost->at)) return beaten(*refused);
    if (lost != nullptr) return lost_again(*lost);
    return never_came();
  }

  [[nodiscard]] std::string lost_again(const Holding& lost) {
    broke_ = lost.at;
    const Holding& had = *(here_->holdings.rbegin() + 1);
    const std::string out =
        to_name(node_) +
        (had.cause == Holding::Cause::repair ? " got " + it_ + " by a repair at "
                                             : " stored " + it_ + " at ") +
        at_text(had.at);
    const std::string when = at_text(lost.at);
    switch (lost.cause) {
      case Holding::Cause::crash:
        return out + " and crashed at " + when + ", before it was safe on its disk";
      case Holding::Cause::recovery:
        return out + ", but did not find it on its disk after the restart at " + when;
      case Holding::Cause::wipe:
        return out + ", but its data was wiped at " + when;
      case Holding::Cause::drop:
        return out + ", but dropped its copy of the partition at " + when + " to copy it anew";
      case Holding::Cause::write:
      case Holding::Cause::repair:
      case Holding::Cause::collection:
        break;
    }
    broke_.reset();
    return out + ", but at " + when + " " +
           (lost.cause == Holding::Cause::repair ? "a repair brought " : "it was sent ") +
           named(lost.by) + ", and replaced it with that, though it is older: " + rule(lost.by);
  }

  [[nodiscard]] std::string beaten(const Refusal& refused) const {
    return (refused.repair ? "a repair brought " + it_ + " to " + to_name(node_)
                           : it_ + " reached " + to_name(node_)) +
           " at " + at_text(refused.at) + ", which kept " + named(refused.kept) +
           ", though that is older: " + rule(refused.kept);
  }

  [[nodiscard]] std::string named(RequestId id) const {
    const Operation* const write = journeys_.world().find_write(id);
    if (write == nullptr) return to_name(id);
    return (write->kind == OperationKind::remove ? "the delete of " : "the value of ") +
           at_text(write->invoked) + " (step " + write->label + ")";
  }

  // Why an older write counts for more than this one.
  [[nodiscard]] std::string rule(RequestId older) const {
    const VersionScheme scheme = schedule_.node.store.versions;
    if (scheme == VersionScheme::none) return "without versions, whatever arrives last stays";
    const auto first = journeys_.stamp_of(older);
    const auto second = journeys_.stamp_of(write_.id);
    if (!orders_totally(scheme) || !first || !second || first->version <= second->version) {
      return "by the rule for conflicts the older one wins";
    }
    const NodeId fast = first->version.writer;
    const NodeId slow = second->version.writer;
    const Duration apart =
        (first->version.timestamp - second->version.timestamp) + (second->at - first->at);
    const std::string by = to_seconds_text(MonotonicTime(apart));
    if (fast == slow) {
      return "the older one has the later timestamp, because the clock of " + to_name(slow) +
             ", which stamped both, was set back by " + by + " in between";
    }
    return "the older one has the later timestamp, because the clock of " + to_name(slow) +
           ", which stamped the newer one, was " + by + " behind that of " + to_name(fast);
  }

  [[nodiscard]] std::string never_came() {
    const Delivery* latest = nullptr;
    for (const Delivery& delivery : journey_.deliveries) {
      if (delivery.to != node_) continue;
      latest = &delivery;
      if (delivery.fate == Delivery::Fate::arrived) break;
    }
    if (latest == nullptr) return never_sent();
    const std::string sent = to_name(latest->from) + " sent " + it_ + " to " + to_name(node_) +
                             " at " + at_text(latest->sent);
    switch (latest->fate) {
      case Delivery::Fate::under_way:
        return sent + ", and it was still on its way";
      case Delivery::Fate::arrived:
        broke_ = latest->ended;
        return sent + ", " + not_taken();
      case Delivery::Fate::lost:
        broke_ = latest->ended;
        return lost_on_the_way(*latest, sent);
    }
    return sent;
  }

  [[nodiscard]] std::string not_taken() const {
    if (here_ != nullptr && here_->taken_by_twin) {
      return "but another process that runs as " + to_name(node_) + " took it";
    }
    if (here_ != nullptr && here_->declined) {
      return "which refused it: by the partition map that it had, it was not the one to keep it";
    }
    return "which was still starting and did not take it";
  }

  [[nodiscard]] std::string lost_on_the_way(const Delivery& delivery,
                                            const std::string& sent) const {
    switch (delivery.reason) {
      case DropReason::loss:
        return sent + ", but the message was lost";
      case DropReason::partition:
        return sent + ", but the network between them was cut";
      case DropReason::host_down:
        if (const Span* const down = during(story_.down, delivery.sent, delivery.ended)) {
          return told_of(node_, *down);
        }
        return sent + ", which was down";
      case DropReason::too_large:
        return sent + ", but the network drops messages of that size";
      case DropReason::queue_full:
        return sent + ", but the message met a full queue and was dropped";
      case DropReason::reset:
        return sent + ", but the connection broke";
    }
    return sent;
  }

  [[nodiscard]] std::string never_sent() {
    const MonotonicTime acknowledged = write_.returned.value_or(write_.invoked);
    broke_ = acknowledged;
    if (const Span* const down = during(story_.down, write_.invoked, acknowledged)) {
      return told_of(node_, *down);
    }
    if (const Span* const out = throughout(story_.removed, write_.invoked, acknowledged)) {
      told_removed_ = true;
      return to_name(node_) + " was no member of the cluster " +
             (out->from == MonotonicTime{}
                  ? "before " + (out->until ? at_text(*out->until) : "that")
                  : "from " + at_text(out->from) + " on") +
             ", so nobody sent it the write";
    }
    const auto& owners = journey_.owners;
    if (!owners.empty() && std::find(owners.begin(), owners.end(), node_) == owners.end()) {
      return to_name(node_) + " did not own " + to_name(journey_.partition) +
             " yet, so nobody sent it the write";
    }
    return "nobody sent " + it_ + " to " + to_name(node_);
  }

  // Hints are kept for those that are in the map.
  [[nodiscard]] std::string no_hint() const {
    const auto& mechanisms = schedule_.node.sync.mechanisms;
    const bool hints = std::any_of(mechanisms.begin(), mechanisms.end(),
                                   [](const auto& each) { return each.name == "hinted-handoff"; });
    const bool came = here_ != nullptr && !here_->holdings.empty();
    if (!hints || came || told_removed_) return {};
    const MonotonicTime acknowledged = write_.returned.value_or(write_.invoked);
    return throughout(story_.removed, write_.invoked, acknowledged) == nullptr
               ? ""
               : "; it was no member of the cluster then, so nobody kept a hint for it";
  }

  // What could have brought it after that.
  [[nodiscard]] std::string since(MonotonicTime broke) const {
    const std::string nothing = no_hint() + ", and " + std::string(kNothingSince);
    const bool out = !story_.removed.empty() && !story_.removed.back().until;
    if (out && !told_removed_) {
      return "; it was removed from the cluster at " + at_text(story_.removed.back().from) +
             " and is not back in it yet, so " + std::string(kNothingSince);
    }
    if (here_ == nullptr) return nothing;
    const auto& repairs = here_->repairs;
    if (!repairs.empty() && (!repairs.back().ended || *repairs.back().ended >= broke)) {
      const RepairOfReplica& repair = repairs.back();
      const std::string from = repair.sources.empty() ? "" : " from " + names(repair.sources);
      if (!repair.ended) {
        return "; the repair" + from + " that began at " + at_text(repair.started) +
               " had not ended";
      }
      const std::string ended = "; the repair" + from + " that ended at " + at_text(*repair.ended);
      if (!repair.failed.empty()) return ended + " failed: " + repair.failed;
      if (!repair.sources_had) {
        return ended + " did not bring it, for " +
               (repair.sources.size() == 1 ? "it was not there either" : "it was nowhere there");
      }
      return ended + " did not bring it";
    }
    if (here_->hints.empty()) return nothing;
    const HintOfWrite& hint = here_->hints.back();
    if (!hint.ended) {
      return "; " + to_name(hint.keeper) + " keeps it as a hint that is not delivered yet";
    }
    return "; the hint that " + to_name(hint.keeper) + " kept for it ended at " +
           at_text(*hint.ended) + ": " + hint.how;
  }

  const Journeys& journeys_;
  const Schedule& schedule_;
  const Operation& write_;
  const Journey& journey_;
  const NodeStory& story_;
  NodeId node_;
  std::string it_;
  const Journey::AtReplica* here_ = nullptr;
  std::optional<MonotonicTime> broke_;
  bool told_removed_ = false;  // that it was no member is said already
};

// Listens to a replay and says why each read was wrong.
class Explainer final : public Journeys::Listener {
 public:
  Explainer(const Schedule& schedule, const std::vector<WrongRead>& wrong)
      : schedule_(schedule),
        journeys_({.nodes = schedule.cluster.nodes,
                   .partitions = schedule.node.partitioning.partitions,
                   .copies = schedule.node.partitioning.replication},
                  wrong, *this) {
    for (const WrongRead& each : wrong) missed_[each.read] = each.missed;
  }

  [[nodiscard]] Journeys& journeys() { return journeys_; }
  [[nodiscard]] const std::map<RequestId, std::string>& texts() const { return texts_; }
  [[nodiscard]] bool asks_about(RequestId read) const { return missed_.contains(read); }

  void on_look(MonotonicTime /*at*/, RequestId read, NodeId node) override {
    const RequestId missed = missed_.at(read);
    Looked& looked = looked_[read][node];
    looked = {};
    const bool known = journeys_.world().find_write(missed) != nullptr;
    if (!known || journeys_.has(node, missed)) return;
    looked.alone = Lack(journeys_, schedule_, missed, node).says("it");
    looked.among = capital(Lack(journeys_, schedule_, missed, node).says("the write"));
  }

  void on_returned(const Operation& read) override {
    const Operation& missed = *journeys_.world().find_write(missed_.at(read.id));
    texts_[read.id] = told_of(missed) + "; " +
                      (read.direct ? looked_[read.id][read.served_by].alone : heard(read));
  }

 private:
  // Why a copy that was looked at lacked the write; empty: it had it.
  struct Looked {
    std::string alone;  // for a read of this copy alone
    std::string among;  // for one of several, as a sentence
  };

  [[nodiscard]] std::string heard(const Operation& read) {
    const Asking asking = journeys_.of_read(read.id, read.served_by);
    const std::uint32_t copies = schedule_.node.partitioning.replication;
    std::vector<NodeId> heard(asking.heard.begin(), asking.heard.end());
    if (heard.size() < replicas_needed(read.level, copies)) heard.push_back(read.served_by);
    std::stable_sort(heard.begin(), heard.end());
    std::string out = to_name(read.served_by) + " coordinated the read and answered from " +
                      (heard == std::vector<NodeId>{read.served_by} ? "its own copy"
                       : heard.size() == 1                          ? "the copy of " + names(heard)
                                           : "the copies of " + names(heard));
    for (const NodeId node : heard) {
      std::string lacks = looked_[read.id][node].among;
      if (lacks.ends_with(kNothingSince) && journeys_.has(node, missed_.at(read.id))) {
        lacks.resize(lacks.size() - kNothingSince.size());
        lacks += to_name(node) + " got it only after its copy was read";
      }
      out += ". " + (lacks.empty() ? to_name(node) + " had the write" : lacks);
    }
    return out;
  }

  const Schedule& schedule_;
  Journeys journeys_;
  std::map<RequestId, RequestId> missed_;
  std::map<RequestId, std::map<NodeId, Looked>> looked_;
  std::map<RequestId, std::string> texts_;
};

}  // namespace

std::string told_of(const Operation& missed) {
  return to_name(missed.id.client) +
         (missed.kind == OperationKind::remove ? " deleted " : " wrote ") + missed.key +
         " in step " + missed.label + ", acknowledged at " + at_text(*missed.returned);
}

std::string told_of(NodeId node, const Span& down) {
  return to_name(node) + " was down from " + at_text(down.from) + " to " +
         (down.until ? at_text(*down.until) : "the end") + ", so the write never reached it";
}

namespace {

// Of another system nobody knows here what its messages carry, or what brings a copy up to date.
void explain_by_history(const RunOptions& options, const std::vector<WrongRead>& wrong,
                        RunRecord& record) {
  std::map<RequestId, std::string> texts;
  for (const WrongRead& each : wrong) {
    const auto missed =
        std::find_if(record.history.begin(), record.history.end(),
                     [&each](const Operation& operation) { return operation.id == each.missed; });
    if (missed != record.history.end() && missed->returned) texts[each.read] = told_of(*missed);
  }
  if (options.events != nullptr) {
    for (const auto& [read, why] : texts) options.events->stale_reads.at(read).why = why;
  }
  for (ReadRecord& read : record.reads) {
    const auto why = texts.find(read.operation.id);
    if (why != texts.end()) read.why = why->second;
  }
}

}  // namespace

void explain(const Schedule& schedule, const RunOptions& options,
             const std::vector<WrongRead>& wrong, RunRecord& record) {
  if (wrong.empty()) return;
  if (!schedule.cluster.system.name.empty()) return explain_by_history(options, wrong, record);
  Explainer explainer(schedule, wrong);
  Schedule replay = schedule;
  replay.limits.virtual_time = Duration{};
  for (const Operation& read : record.history) {
    if (!explainer.asks_about(read.id) || !read.returned) continue;
    replay.limits.virtual_time =
        std::max(replay.limits.virtual_time, read.returned->time_since_epoch());
  }
  (void)run(replay,
            {.expectations = false, .trace = &explainer.journeys(), .dispatch = options.dispatch});
  for (const auto& [read, why] : explainer.texts()) {
    if (options.events != nullptr) options.events->stale_reads.at(read).why = why;
  }
  for (ReadRecord& read : record.reads) {
    const auto why = explainer.texts().find(read.operation.id);
    if (why != explainer.texts().end()) read.why = why->second;
  }
}

}  // namespace rejoin::sim
