#include "sim/system/reads/copy_source.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/roles.hpp"
#include "model/value_name.hpp"
#include "sim/invariants/answers.hpp"

namespace rejoin::sim {

void CopySource::read_key(const Key& key, const std::vector<NodeId>& nodes, const Done& done,
                          Lists lists) {
  fetch(unanswered(key, nodes), lists, [this, count = nodes.size(), done](const CopyReads& reads) {
    CHECK_THAT(reads.size() == count);
    if (witness_) witness_(reads);
    done(reads);
  });
}

void CopySource::ask_for_owners(const Key& key, const std::vector<NodeId>& nodes,
                                const Done& done) {
  after(0ns, [reads = unanswered(key, nodes), done] { done(reads); });
}

CopyRead CopySource::unanswered(const Key& key, NodeId node) const {
  CopyRead out;
  out.read.kind = OperationKind::read;
  out.read.key = key;
  out.read.direct = true;
  out.read.via = out.read.served_by = node;
  out.read.invoked = now();
  return out;
}

CopyReads CopySource::unanswered(const Key& key, const std::vector<NodeId>& nodes) const {
  CopyReads out;
  out.reserve(nodes.size());
  for (const NodeId node : nodes) out.push_back(unanswered(key, node));
  return out;
}

void CopySource::take_answer(const SystemAnswer& answer, bool is_alone, CopyRead& copy) const {
  Operation& read = copy.read;
  CHECK_THAT(read.direct && !read.returned);
  read.result = answer.result;
  read.value = answer.value;
  read.returned = now();
  copy.disowns = answer.is_not_owner;
  copy.why = answer.why;
  copy.is_unusable = answer.is_unusable;
  copy.is_alone = is_alone;
  if (const auto writer = writer_of(read.value)) read.observed = {*writer};
  if (const auto corrected = belied(read, world())) read.observed = corrected->observed;
}

std::vector<NodeId> CopySource::replicas() const {
  std::vector<NodeId> out = nodes_that(schedule().cluster, &Role::holds_data);
  algo::erase_if(out, [this](NodeId node) { return !world().node(node).up; });
  return out;
}

std::vector<NodeId> CopySource::members() const {
  std::vector<NodeId> out = nodes_that(schedule().cluster, &Role::holds_data);
  algo::erase_if(out, [this](NodeId node) { return kernel().is_spare(kernel().address_of(node)); });
  return out;
}

ReplicaCensus CopySource::census() const {
  ReplicaCensus out{.down = members(), .has_faults = run_.has_faults()};
  out.copies = std::min(schedule().cluster.copies, static_cast<std::uint32_t>(out.down.size()));
  algo::erase_if(out.down, [this](NodeId node) { return world().node(node).up; });
  return out;
}

}  // namespace rejoin::sim
