#include "sim/history/transactions/analysis.hpp"

#include <algorithm>

#include "sim/history/objects.hpp"

namespace rejoin::sim::history::transactions {

Analysis::Analysis(const History& checked, Models wanted)
    : history(checked),
      models(std::move(wanted)),
      accesses(checked),
      view(accesses),
      graph(size_of(checked.operations)),
      trusts_reads_(any_includes(models, forbidden_by(Anomaly::g1a))) {
  for (const Model* const model : models) order_ = std::max(order_, model->strength.order);
  graph.reserve(accesses.first_of(accesses.keys()), order_);
}

Finding* Analysis::count(Anomaly anomaly, std::uint32_t access, std::uint32_t other) {
  Cases& cases = cases_[static_cast<std::size_t>(anomaly)];
  if (cases.last_access == access || !any_includes(models, forbidden_by(anomaly))) return nullptr;
  cases.last_access = access;
  if (++cases.count > 1 && op_of(cases.first.access).end <= op_of(access).end) return nullptr;
  cases.first = {.access = access, .other = other};
  return &cases.first;
}

void Analysis::load(std::uint32_t key) {
  view.load(key);
  updaters_.assign(view.writes.size() + 1, kNone);
}

void Analysis::check_source(std::uint32_t read, const Datum& value, std::uint32_t write) {
  if (write == kNone) {
    report(Anomaly::garbage_read, read, kNone, [&](Finding&) {
      return read_text(read) + ", but no transaction wrote " + to_brief(value) + " to it";
    });
    return;
  }
  const Write& source = view.writes[write];
  if (source.outcome == Outcome::failed) {
    report(Anomaly::g1a, read, source.access, [&](Finding&) {
      if (objects::completes_before(op_of(read), op_of(source.access))) {
        return read_text(read) + " before any write of " + to_brief(value) + " had begun; " +
               name_of(source.access) + " " + verb_of(source.access) + " it only later, and failed";
      }
      return read_text(read) + ", but " + name_of(source.access) + ", which " +
             verb_of(source.access) + " " + to_brief(value) + ", failed";
    });
  } else if (source.op == accesses[read].op && source.access > read) {
    report(Anomaly::future_read, read, kNone, [&](Finding&) {
      return read_text(read) + " before it " + verb_of(source.access) + " " + to_brief(value) +
             " itself";
    });
  }
}

bool Analysis::observe(std::uint32_t read, std::uint32_t write) {
  if (write == kNone) return false;
  const Write& source = view.writes[write];
  if (source.op == accesses[read].op || !may_commit(source)) return false;
  if (!source.is_last) {
    report(Anomaly::g1b, read, source.access, [&](Finding&) {
      return read_text(read) + ", an intermediate state of " + name_of(source.access) +
             ", which then " + verb_of(source.access) + " " +
             to_brief(accesses[view.writes[write + 1].access].value());
    });
    return false;
  }
  graph.add({end_at(source.access), end_at(read), kNone, Dependency::wr});
  return true;
}

// As in Elle, this needs no version order: whichever wrote second missed the other's write.
void Analysis::check_update(std::uint32_t read, std::uint32_t write) {
  std::uint32_t& first = write == kNone ? updaters_.back() : updaters_[write];
  if (first == kNone) {
    first = read;
  } else if (write == kNone || accesses[first].value() == accesses[read].value()) {
    const bool ends_last = op_of(read).end >= op_of(first).end;
    report(Anomaly::lost_update, ends_last ? read : first, ends_last ? first : read, [&](Finding&) {
      return name_of(first) + " and " + name_of(read) + " both read " + key_text(accesses[read]) +
             " as " + to_brief(accesses[read].value()) + ", and both changed it and committed";
    });
  }
}

std::string Analysis::name_of(std::uint32_t access) const {
  return history.name_of(op_of(access));
}

std::string Analysis::read_text(std::uint32_t read) const {
  return name_of(read) + " read " + key_text(accesses[read]) + " as " +
         to_brief(accesses[read].value());
}

std::string Analysis::write_text(std::uint32_t write_access) const {
  return "the " + to_brief(accesses[write_access].value()) + " that " + name_of(write_access) +
         " " + verb_of(write_access);
}

std::string Analysis::verb_of(std::uint32_t write_access) const {
  return accesses[write_access].micro_op->function == "append" ? "appended" : "wrote";
}

}  // namespace rejoin::sim::history::transactions
