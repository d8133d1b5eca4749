#include "sim/run/causes/values/value_tracer.hpp"

#include <memory>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "sim/invariants/reads/copies.hpp"
#include "sim/run/causes/values/recovery_ledger.hpp"

namespace rejoin::sim {

ValueTracer::ValueTracer(Listener listener) : listener_(std::move(listener)) {}

void ValueTracer::attach(const Schedule& schedule, RunOptions& options) {
  CHECK_THAT(!hops_);
  if (!capabilities_of(schedule).reports_internals) {
    options.observers.push_back(this);
    hops_.emplace(
        HopRecorder::Options{.listener = std::bind_front(&ValueTracer::on_certain, this)});
  } else if (options.events != nullptr && options.messages) {
    attempt_.trace.has_only_messages = true;
    hops_.emplace(HopRecorder::Options{});
  }
  if (hops_) options.observers.push_back(&*hops_);
}

void ValueTracer::add_to(RunRecord& record) {
  if (!hops_) return;
  ValueTrace& trace = attempt_.trace;
  trace.is_complete = !hops_->log().is_full();
  trace.events = hops_->log().take();
  record.values = std::make_shared<const ValueTrace>(std::move(trace));
  if (!record.values->has_only_messages) add_recovery_ledger(record, attempt_.overwritten);
  attempt_ = {};
}

FactSet ValueTracer::interests() const {
  return fact_set<fact::OperationInvoked, fact::OperationReturned, fact::ProcessCrashed,
                  fact::ProcessHalted, fact::Logged>();
}

void ValueTracer::on_start(const RunView& run) {
  attempt_ = {.run = &run};
}

void ValueTracer::on_certain(const ValueEvent& event) {
  if (event.kind == ValueEvent::Kind::received && is_overwritten(attempt_.run->world, event.write))
    attempt_.overwritten.try_emplace(event.write, event.at);
  // A run that starts over repeats its events.
  if (++attempt_.certain <= reported_ || !listener_) return;
  ++reported_;
  listener_(event, attempt_.keys[event.write]);
}

void ValueTracer::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  constexpr std::size_t kLinesMax = 200'000;
  if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    if (changes_key(invoked->operation.kind))
      attempt_.keys[invoked->operation.id] = invoked->operation.key;
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    const Operation& read = returned->operation;
    if (read.direct && read.kind == OperationKind::read) on_direct_read({.read = read});
  }
  if (source.node.is_none() || source.twin) return;
  if (const auto* const line = std::get_if<fact::Logged>(&fact)) {
    if (line->is<logged::Output>() && attempt_.trace.log.size() < kLinesMax)
      attempt_.trace.log.push_back({at, source.node, line->text});
  } else if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) {
    // Equal answers before and after an outage say nothing about the time in between.
    algo::erase_if(attempt_.last_copies,
                   [&source](const auto& each) { return each.first.second == source.node; });
  }
}

void ValueTracer::on_direct_read(const CopyRead& copy) {
  const Operation& read = copy.read;
  if (!read.returned || read.via.is_none() || !attempt_.run->world.node(read.via).up) return;
  const CopyAnswer answer = answer_of(copy);
  std::vector<ObservedCopy>& copies = attempt_.trace.copies[read.key];
  const auto [last, is_first] = attempt_.last_copies.try_emplace({read.key, read.via});
  if (!is_first && copies[last->second].answer == answer) {
    copies[last->second].until = *read.returned;
    return;
  }
  last->second = copies.size();
  copies.push_back({read.via, answer, *read.returned, *read.returned});
}

void ValueTracer::on_file(MonotonicTime at, std::uint64_t event, Address host,
                          const FileChange& change) {
  if (is_client(host) || !hops_) return;
  attempt_.trace.has_files = attempt_.trace.has_files || change.kind == FileChange::Kind::written;
  if (!hops_->log().is_full())
    hops_->reader().on_file({.at = at, .event = event, .host = host}, change);
}

}  // namespace rejoin::sim
