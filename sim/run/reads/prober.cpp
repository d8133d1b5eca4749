#include "sim/run/reads/prober.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "model/roles.hpp"
#include "model/value_name.hpp"
#include "sim/invariants/answers.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/kernel/resident.hpp"

namespace rejoin::sim {

Prober::Prober(ClusterSlot& cluster, Kernel& kernel, const World& world,
               std::function<bool()> has_faults, Done witness)
    : cluster_(cluster),
      kernel_(kernel),
      world_(world),
      has_faults_(std::move(has_faults)),
      witness_(std::move(witness)) {
  cluster.inspections.on_answer = [this](std::uint64_t number, SystemAnswer answer) {
    // A direct read does not follow a redirect.
    if (answer.result == ResultKind::none) answer.result = ResultKind::unavailable;
    // The delay lets time pass even for a handler, which answers in the instant of the request.
    after(10us, [this, number, answer] { conclude(number, answer); });
  };
}

void Prober::after(Duration delay, std::function<void()> act) {
  acts_.emplace(++last_act_, std::move(act));
  kernel_.control_at(now() + delay, last_act_, last_act_);
}

void Prober::on_control(std::uint64_t id) {
  acts_.extract(id).mapped()();
}

CopyRead Prober::unanswered(const Key& key, NodeId node) const {
  CopyRead out;
  out.read.kind = OperationKind::read;
  out.read.key = key;
  out.read.direct = true;
  out.read.via = out.read.served_by = node;
  out.read.invoked = now();
  return out;
}

void Prober::ask_for_owners(const Key& key, const std::vector<NodeId>& nodes, const Done& done) {
  CopyReads reads;
  for (const NodeId node : nodes) reads.push_back(unanswered(key, node));
  const auto has_request = [this](const CopyRead& each) {
    return !system_on(schedule().cluster, each.read.via).sharding.owners.request.empty();
  };
  ask_all(Question::owners, reads, has_request, done);
}

void Prober::read_key(const Key& key, const std::vector<NodeId>& nodes, const Done& done) {
  const auto disown_unlisted = [](CopyReads reads) {
    for (CopyRead& copy : reads) {
      const auto lists_it = [&copy](const CopyRead& each) {
        return each.owners && std::ranges::count(*each.owners, copy.read.via) != 0;
      };
      if (copy.owners && std::ranges::none_of(reads, lists_it)) copy.disowns = true;
    }
    return reads;
  };
  const Done finish = [this, done, disown_unlisted](const CopyReads& reads) {
    const CopyReads all = disown_unlisted(reads);
    witness_(all);
    done(all);
  };
  // A node may have given the key away between the two requests.
  const Done confirm = [this, finish](const CopyReads& reads) {
    const auto is_behind = [this](const CopyRead& each) {
      return each.owners && is_answered_read(each.read) &&
             write_missed_by(each.read, world_) != nullptr;
    };
    ask_all(Question::owners, reads, is_behind, finish);
  };
  ask_for_owners(key, nodes, [this, confirm, disown_unlisted](const CopyReads& reads) {
    ask_all(Question::copy, disown_unlisted(reads), std::not_fn(&CopyRead::disowns), confirm);
  });
}

void Prober::ask_all(Question question, const CopyReads& reads,
                     const std::function<bool(const CopyRead&)>& is_chosen, const Done& done) {
  const auto all = std::make_shared<CopyReads>(reads);
  const auto left = std::make_shared<std::size_t>();
  for (CopyRead& each : *all) {
    if (!is_chosen(each)) continue;
    ++*left;
    ask(question, each.read, [this, question, all, left, done, &each](const SystemAnswer& answer) {
      take(question, answer, each);
      if (--*left == 0) done(*all);
    });
  }
  if (*left == 0) after(0ns, [all, done] { done(*all); });
}

void Prober::ask(Question question, const Operation& read, const Answered& answered) {
  const std::uint64_t number = ++last_request_;
  const NodeId node = read.via;
  SystemRequest request;
  request.id = {ClientId(1), number};
  request.attempt = 1;
  request.kind = OperationKind::read;
  request.key = read.key;
  request.direct = true;
  request.asks_for_owners = question == Question::owners;
  request.is_pinned =
      question == Question::copy && system_with_driver(schedule().cluster) != nullptr;
  if (request.is_pinned) request.target = node;
  const NodeId machine = request.is_pinned ? client_machine(ClientId(1)) : node;
  open_[number] = [this, answered, node, machine, id = request.id,
                   starts = world_.node(node).starts](const SystemAnswer& answer) {
    std::erase_if(cluster_.inspections.waiting[machine],
                  [id](const SystemRequest& each) { return each.id == id; });
    answered(world_.node(node).starts == starts ? answer : SystemAnswer{});
  };
  cluster_.inspections.waiting[machine].push_back(std::move(request));
  const bool is_sent = kernel_.signal(Address(machine.value), Inspections::kSignal);
  after(is_sent ? std::max<Duration>(schedule().client.try_timeout, 1s) : 0ns,
        [this, number] { conclude(number, {}); });
}

void Prober::conclude(std::uint64_t number, const SystemAnswer& answer) {
  if (const auto open = open_.extract(number)) open.mapped()(answer);
}

void Prober::take(Question question, const SystemAnswer& answer, CopyRead& copy) {
  Operation& read = copy.read;
  if (question == Question::owners) {
    if (answer.result == ResultKind::value) {
      copy.owners = answer.owners;
      has_listed_ = true;
    } else {
      copy.why = "for `owners`: " + (answer.why.empty() ? "no answer" : answer.why);
      const Resident* const machine = kernel_.resident(kernel_.address_of(read.via));
      if (machine != nullptr && !machine->is_starting()) owners_refusal_ = copy.why;
    }
    return;
  }
  has_disowned_ = has_disowned_ || answer.is_not_owner;
  // Only the list could have shown whether this answer is that of an owner.
  const bool lacks_list = !copy.why.empty() && !has_disowned_;
  read.result = answer.result;
  if (lacks_list && is_answered_read(read)) {
    read.result = ResultKind::unavailable;
    copy.is_unusable = !has_listed_;
    return;
  }
  copy.disowns = answer.is_not_owner;
  copy.why = answer.why;
  copy.is_unusable = answer.is_unusable;
  read.value = answer.value;
  read.returned = now();
  if (const auto writer = writer_of(read.value)) read.observed = {*writer};
  if (const auto corrected = belied(read, world_)) read.observed = corrected->observed;
}

std::vector<NodeId> Prober::replicas() const {
  const ClusterOptions& cluster = schedule().cluster;
  std::vector<NodeId> out = nodes_that(cluster, &Role::holds_data);
  std::erase_if(out, [&](NodeId node) {
    const SystemOptions& system =
        system_with_driver(cluster) != nullptr ? cluster.system : system_on(cluster, node);
    const auto lacks = spec_of(system)->lacks;
    return !world_.node(node).up ||
           (lacks != nullptr && !lacks(system, OperationKind::read).empty());
  });
  return out;
}

bool Prober::shows_owners() const {
  const ClusterOptions& cluster = schedule().cluster;
  return has_disowned_ || lists_owners(cluster) ||
         std::ranges::any_of(systems_in(cluster), [](const SystemOptions* system) {
           return !system->sharding.not_owner.empty();
         });
}

ReplicaCensus Prober::census() const {
  const ClusterOptions& cluster = schedule().cluster;
  ReplicaCensus out{.has_faults = has_faults_()};
  std::uint32_t members = 0;
  for (const NodeId id : nodes_that(cluster, &Role::holds_data)) {
    const ShadowNode& node = world_.node(id);
    // A node that has exited without `leave` may still be an owner.
    if (kernel_.is_spare(kernel_.address_of(id)) &&
        (node.starts == 0 || world_.ledger().is_gone(id)))
      continue;
    ++members;
    if (!node.up) out.down.push_back(id);
  }
  out.copies = std::min(cluster.copies, members);
  out.knows_owners = out.copies == 0 || out.copies == members || shows_owners();
  return out;
}

}  // namespace rejoin::sim
