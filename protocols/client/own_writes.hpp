// With version vectors, makes a client's delete cover every try of its own earlier writes of a key.
//
// Each try of a write can get a dot of its own, and the reply names only one of them. So where the
// delete's context may miss a try, the delete names the client's earlier writes as a whole.
#pragma once

#include <optional>
#include <utility>

#include "model/history.hpp"
#include "model/options.hpp"
#include "model/tree_map.hpp"
#include "model/version_vector.hpp"

namespace rejoin {

class OwnWrites {
 public:
  // A plain version vector replaces nothing if a concurrent write has arrived meanwhile.
  void on_change(const Operation& change, VersionScheme versions, VersionVector& context) {
    const auto [own, is_first] = covering_.try_emplace(change.key);
    const std::optional<VersionVector> tries = std::exchange(own->second, std::nullopt);
    is_covered_ = is_first || (versions == VersionScheme::dvv && tries && context.covers(*tries));
    if (is_covered_ || change.kind != OperationKind::remove) return;
    context.add({writes_of(change.id.client), change.id.n - 1});
    is_covered_ = true;
  }

  void on_acknowledged(const Operation& change, const VersionVector& context) {
    if (is_covered_ && !change.is_retried) covering_[change.key] = context;
  }

 private:
  // A context that covers every try of this client's changes of the key, if it knows one.
  TreeMap<Key, std::optional<VersionVector>> covering_;
  bool is_covered_ = true;  // by the context of the change that is under way
};

}  // namespace rejoin
