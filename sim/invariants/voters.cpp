#include "sim/invariants/voters.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

void Voters::absorb(const FactSource& source, const Fact& fact) {
  // The servers of a partition's group have incarnations of their own, which no fact names.
  const fact::RaftServer self{group_ == kClusterGroup ? source.node : NodeId(), source.incarnation};
  if (const auto* applied = std::get_if<fact::EntryApplied>(&fact)) {
    if (configurations_.size() > 1 && applied->group == group_) apply(*applied);
  } else if (const auto* recovered = std::get_if<fact::LogRecovered>(&fact)) {
    if (recovered->group != group_ || recovered->voters.empty()) return;
    std::erase(lost_, self);
    if (!configurations_.empty()) return;
    configurations_.push_back({recovered->last, recovered->term, recovered->voters});
    for (const NodeId node : std::exchange(wiped_early_, {})) lose(node);
  } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&fact)) {
    if (wiped->part != "data") lose(source.node);
  } else {
    if (!lost_.empty()) std::erase(lost_, self);
    const auto* const appended = std::get_if<fact::EntryAppended>(&fact);
    if (appended != nullptr && !appended->voters.empty() && appended->group == group_) {
      configurations_.push_back({appended->index, appended->term, appended->voters});
    }
  }
}

void Voters::apply(const fact::EntryApplied& applied) {
  const auto uncommitted = configurations_.begin() + 1;
  const auto committed = std::find_if(uncommitted, configurations_.end(), [&](const auto& each) {
    return each.index == applied.index && each.term == applied.term;
  });
  if (committed != configurations_.end()) configurations_.front() = *committed;
  const auto is_settled = [&](const Configuration& each) {
    return each.index <= applied.index || each.term < applied.term;
  };
  configurations_.erase(std::remove_if(uncommitted, configurations_.end(), is_settled),
                        configurations_.end());
}

void Voters::lose(NodeId node) {
  if (configurations_.empty() && algo::count(wiped_early_, node) == 0) {
    wiped_early_.push_back(node);
  }
  for (const Configuration& configuration : configurations_) {
    for (const fact::RaftServer& server : configuration.voters) {
      if (server.node == node && !is_lost(server)) lost_.push_back(server);
    }
  }
}

bool Voters::is_lost(const fact::RaftServer& server) const {
  return algo::find(lost_, server) != lost_.end();
}

const Voters::Configuration* Voters::lacking(const std::function<bool(NodeId)>& is_among) const {
  for (const Configuration& configuration : configurations_) {
    const auto left = algo::count_if(configuration.voters, [&](const auto& server) {
      return is_among(server.node) && !is_lost(server);
    });
    if (2 * left <= std::ssize(configuration.voters)) return &configuration;
  }
  return nullptr;
}

bool Voters::is_alone(NodeId node) const {
  return algo::any_of(configurations_, [node](const Configuration& each) {
    return each.voters.size() == 1 && each.voters.front().node == node;
  });
}

std::string Voters::lost_majority() const {
  if (lost_.empty()) return {};
  const Configuration* const configuration = lacking([](NodeId) { return true; });
  if (configuration == nullptr) return {};
  std::vector<NodeId> lost;
  for (const fact::RaftServer& server : configuration->voters) {
    if (is_lost(server)) lost.push_back(server.node);
  }
  return list_text(lost) + (lost.size() == 1 ? " lost its log" : " lost their logs") +
         ", which leaves no majority of " + count_text(configuration->voters.size(), "voter");
}

}  // namespace rejoin::sim
