#include "sim/hosting/inspect/prober.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/kernel/resident.hpp"

namespace rejoin::sim {

Prober::Prober(const RunPorts& run, ClusterSlot& cluster) : CopySource(run), cluster_(cluster) {
  cluster.inspections.on_answer = [this](std::uint64_t number, SystemAnswer answer) {
    // A direct read does not follow a redirect.
    if (answer.result == ResultKind::none) answer.result = ResultKind::unavailable;
    const auto open = open_.find(number);
    const bool is_alone =
        open != open_.end() && bytes_sent_by(open->second.node) == open->second.sent;
    // The delay lets time pass even for a handler, which answers in the instant of the request.
    after(10us, [this, number, answer = std::move(answer), is_alone] {
      conclude(number, answer, is_alone);
    });
  };
}

void Prober::ask_for_owners(const Key& key, const std::vector<NodeId>& nodes, const Done& done) {
  ask_all(Question::owners, unanswered(key, nodes), std::bind_front(&Prober::can_list, this), done);
}

void Prober::read_copy(const Key& key, NodeId node, Duration patience,
                       const std::function<void(const CopyRead&)>& done) {
  const CopyRead empty = unanswered(key, node);
  ask(Question::copy, empty.read, patience,
      [this, empty, done](const SystemAnswer& answer, bool is_alone) {
        CopyRead copy = empty;
        take_copy(answer, is_alone, copy);
        done(copy);
      });
}

bool Prober::asks_driver() const {
  return driver_gets(schedule().cluster.system, OperationKind::read, /*is_direct=*/true);
}

// The nodes are the first hosts, in their order.
std::uint64_t Prober::bytes_sent_by(NodeId node) const {
  return kernel().host_bytes().at(node.value - 1).sent;
}

bool Prober::can_list(const CopyRead& copy) const {
  return !system_on(schedule().cluster, copy.read.via).sharding.owners.empty();
}

void Prober::fetch(CopyReads empty, Lists lists, const Done& done) {
  const Done finish = [done](const CopyReads& given) {
    // The values may be large, so they are copied only if something can change.
    if (algo::none_of(given, [](const CopyRead& each) { return each.owners.has_value(); }))
      return done(given);
    CopyReads reads = given;
    for (CopyRead& copy : reads) {
      const auto lists_it = [&copy](const CopyRead& each) {
        return each.owners && algo::count(*each.owners, copy.read.via) != 0;
      };
      if (copy.owners && algo::none_of(reads, lists_it)) copy.disowns = true;
    }
    done(reads);
  };
  const auto needs_list = [this, lists](const CopyRead& each) {
    // NOT FOUND for a deleted key may come from any node, unless the others disown keys.
    const bool is_current = is_answered_read(each.read) &&
                            write_missed_by(each.read, world()) == nullptr &&
                            (has_disowned_ || each.read.result == ResultKind::value);
    return can_list(each) && (lists == Lists::of_all || (!each.disowns && !is_current));
  };
  ask_all(
      Question::copy, empty, [](const CopyRead& /*each*/) { return true; },
      [this, needs_list, finish](const CopyReads& reads) {
        ask_all(Question::owners, reads, needs_list, finish);
      });
}

void Prober::ask_all(Question question, const CopyReads& reads,
                     const std::function<bool(const CopyRead&)>& is_chosen, const Done& done) {
  const auto all = std::make_shared<CopyReads>(reads);
  const auto left = std::make_shared<std::size_t>();
  for (CopyRead& each : *all) {
    if (!is_chosen(each)) continue;
    ++*left;
    ask(question, each.read, 0ns,
        [this, question, all, left, done, &each](const SystemAnswer& answer, bool is_alone) {
          question == Question::copy ? take_copy(answer, is_alone, each)
                                     : take_owners(answer, each);
          if (--*left == 0) done(*all);
        });
  }
  if (*left == 0) after(0ns, [all, done] { done(*all); });
}

void Prober::ask(Question question, const Operation& read, Duration patience,
                 const Answered& answered) {
  announce_request();
  const std::uint64_t number = ++last_request_;
  const NodeId node = read.via;
  SystemRequest request;
  request.id = {ClientId(1), number};
  request.attempt = 1;
  request.kind = OperationKind::read;
  request.key = read.key;
  request.direct = true;
  request.asks_for_owners = question == Question::owners;
  request.is_pinned = question == Question::copy && asks_driver();
  if (request.is_pinned) request.target = node;
  const NodeId machine = request.is_pinned ? client_machine(ClientId(1)) : node;
  const Answered finish = [this, answered, node, machine, id = request.id,
                           starts = world().node(node).starts](const SystemAnswer& answer,
                                                               bool is_alone) {
    algo::erase_if(cluster_.inspections.waiting[machine],
                   [id](const SystemRequest& each) { return each.id == id; });
    world().node(node).starts == starts ? answered(answer, is_alone) : answered({}, is_alone);
  };
  open_[number] = {finish, node, bytes_sent_by(node)};
  cluster_.inspections.waiting[machine].push_back(std::move(request));
  const bool is_sent = kernel().signal(Address(machine.value), Inspections::kSignal);
  after(is_sent ? std::max<Duration>({schedule().client.try_timeout, 1s, patience}) : 0ns,
        [this, number] { conclude(number, {}, false); });
}

void Prober::conclude(std::uint64_t number, const SystemAnswer& answer, bool is_alone) {
  if (const auto open = open_.extract(number)) open.mapped().answered(answer, is_alone);
}

void Prober::take_owners(const SystemAnswer& answer, CopyRead& copy) {
  const bool is_answered = answer.result == ResultKind::value;
  // Until some reply has named a node, an empty list may be the wrong part of the reply.
  has_listed_ = has_listed_ || (is_answered && !answer.owners.empty());
  if (is_answered && has_listed_) {
    copy.owners = answer.owners;
    return;
  }
  const std::string why = "for `owners`: " + (is_answered          ? "the reply names no node"
                                              : answer.why.empty() ? "no answer"
                                                                   : answer.why);
  const Resident* const machine = kernel().resident(kernel().address_of(copy.read.via));
  if (machine != nullptr && !machine->is_starting()) owners_refusal_ = why;
  // Only the list could have shown whether the answer to the read is that of an owner.
  if (has_disowned_ || !is_answered_read(copy.read)) return;
  copy.read.result = ResultKind::unavailable;
  copy.why = why;
  copy.is_unusable = !has_listed_;
}

void Prober::take_copy(const SystemAnswer& answer, bool is_alone, CopyRead& copy) {
  take_answer(answer, is_alone, copy);
  has_disowned_ = has_disowned_ || answer.is_not_owner;
  if (is_answered_read(copy.read)) answered_in_[copy.read.via] = world().node(copy.read.via).starts;
}

std::vector<NodeId> Prober::replicas() const {
  const ClusterOptions& cluster = schedule().cluster;
  std::vector<NodeId> out = CopySource::replicas();
  algo::erase_if(out, [&](NodeId node) {
    const SystemOptions& system = asks_driver() ? cluster.system : system_on(cluster, node);
    const auto lacks = spec_of(system)->lacks;
    return lacks != nullptr && !lacks(system, OperationKind::read).empty();
  });
  return out;
}

std::vector<NodeId> Prober::starting_replicas() const {
  std::vector<NodeId> out = replicas();
  algo::erase_if(out, [this](NodeId node) {
    const Resident* const machine = kernel().resident(kernel().address_of(node));
    return machine == nullptr || !machine->is_starting();
  });
  return out;
}

bool Prober::shows_owners() const {
  const ClusterOptions& cluster = schedule().cluster;
  return has_disowned_ || lists_owners(cluster) ||
         algo::any_of(systems_in(cluster), [](const SystemOptions* system) {
           return !system->sharding.not_owner.empty();
         });
}

// A node that has exited without `leave` may still be an owner.
std::vector<NodeId> Prober::members() const {
  std::vector<NodeId> out = nodes_that(schedule().cluster, &Role::holds_data);
  algo::erase_if(out, [this](NodeId id) {
    return kernel().is_spare(kernel().address_of(id)) &&
           (world().node(id).starts == 0 || dismissed_.contains(id));
  });
  return out;
}

ReplicaCensus Prober::census() const {
  ReplicaCensus out = CopySource::census();
  const std::vector<NodeId> all = members();
  for (const NodeId id : all) {
    const auto answered = answered_in_.find(id);
    if (answered == answered_in_.end() || answered->second != world().node(id).starts)
      out.mute.push_back(id);
  }
  // The built-in tests work for one node too, which then has to be ready and current.
  if (schedule().cluster.nodes == 1 && has_rounds(schedule()))
    out.copies = static_cast<std::uint32_t>(all.size());
  out.knows_owners = out.copies == 0 || out.copies == all.size() || shows_owners();
  return out;
}

}  // namespace rejoin::sim
