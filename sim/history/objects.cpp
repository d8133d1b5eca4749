#include "sim/history/objects.hpp"

#include "model/tree_map.hpp"

namespace rejoin::sim::history::objects {

TreeMap<std::string, Operations> by_key(const History& history) {
  TreeMap<std::string, Operations> out;
  for (const Op& op : history.operations) {
    if (op.direct) continue;
    const Datum& key = op.micro_ops.front().key;
    out[key.is_nil() ? std::string(kOnlyKey) : to_plain(key)].push_back(&op);
  }
  return out;
}

Datum comparable(const History& history, const Datum& value) {
  if (history.place == History::Place::request || value.is_nil() || value.is_integer())
    return value;
  if (!value.is_text()) return Datum::text(to_plain(value));
  Datum number = Datum::number(value.as_text());
  if (number.is_integer() && to_plain(number) == value.as_text()) return number;
  return value;
}

}  // namespace rejoin::sim::history::objects
