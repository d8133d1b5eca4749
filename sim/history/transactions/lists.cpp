// Dependencies between appends and reads of lists (Elle's list_append.clj). The longest read of a
// key gives the order of its versions, and every other read must be a prefix of it.
#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "sim/history/transactions/analysis.hpp"
#include "sim/history/transactions/checker.hpp"

namespace rejoin::sim::history::transactions {
namespace lists {
namespace {

class ListChecker {
 public:
  explicit ListChecker(Analysis& analysis)
      : analysis_(analysis), accesses_(analysis.accesses), view_(analysis.view) {
    analysis.has_lists = true;
    for (const Model* const model : analysis.models) {
      has_snapshots_ = has_snapshots_ || model->strength.shape == Shape::nonadjacent;
    }
  }

  void check_key(std::uint32_t key) {
    analysis_.load(key);
    last_read_in_.assign(view_.writes.size(), kNone);
    latest_readers_.clear();
    find_versions(key);
    for (const Visit& visit : view_.visits) {
      check_internal(visit);
      for (std::uint32_t access = visit.begin; access < visit.end; ++access) {
        if (!accesses_[access].is_write) check_read(visit, access);
      }
    }
    add_write_order();
    if (has_snapshots_) add_observations(key);
  }

 private:
  [[nodiscard]] std::span<const Datum> items_of(std::uint32_t read) const {
    return accesses_[read].value().items();
  }
  [[nodiscard]] End end_of(std::uint32_t write) const {
    return analysis_.end_at(view_.writes[write].access);
  }

  void find_versions(std::uint32_t key) {
    longest_ = kNone;
    longest_items_ = {};
    for (std::uint32_t i = accesses_.first_of(key); i < accesses_.first_of(key + 1); ++i) {
      if (accesses_[i].is_write || items_of(i).size() <= longest_items_.size()) continue;
      longest_ = i;
      longest_items_ = items_of(i);
    }
    longest_writes_.clear();
    versions_.clear();
    position_.assign(view_.writes.size(), kNone);
    std::uint32_t aborted = kNone;
    for (const Datum& item : longest_items_) {
      const std::uint32_t write = view_.find(item);
      longest_writes_.push_back(write);
      if (write == kNone) continue;
      const Write& source = view_.writes[write];
      if (source.outcome == Outcome::failed) aborted = source.access;
      if (source.outcome == Outcome::ok && aborted != kNone) {
        analysis_.report(Anomaly::dirty_update, longest_, aborted, [&](Finding& finding) {
          finding.mentioned = source.access;
          return analysis_.read_text(longest_) + ", in which " +
                 analysis_.write_text(source.access) + " and committed follows " +
                 analysis_.write_text(aborted) + " before it failed";
        });
      }
      if (!analysis_.may_commit(source) || position_[write] != kNone) continue;
      position_[write] = size_of(versions_);
      versions_.push_back(write);
    }
  }

  // A read returns what its transaction last read, or anything if this is its first, followed by
  // the transaction's appends since then.
  void check_internal(const Visit& visit) {
    std::uint32_t previous = kNone;
    for (std::uint32_t read = visit.begin; read < visit.end; ++read) {
      if (accesses_[read].is_write) continue;
      const std::uint32_t first_append = previous == kNone ? visit.begin : previous + 1;
      const std::size_t appends = read - first_append;
      const std::span<const Datum> items = items_of(read);
      bool fits = items.size() >= appends;
      for (std::uint32_t i = first_append; fits && i < read; ++i) {
        fits = items[items.size() - (read - i)] == accesses_[i].value();
      }
      if (fits && previous != kNone) {
        const std::span<const Datum> before = items_of(previous);
        fits = items.size() == before.size() + appends &&
               std::equal(before.begin(), before.end(), items.begin());
      }
      if (!fits) report_internal(read, previous, first_append);
      previous = read;
    }
  }

  void report_internal(std::uint32_t read, std::uint32_t previous, std::uint32_t first_append) {
    analysis_.report(Anomaly::internal, read, kNone, [&](Finding&) {
      std::vector<Datum> expected;
      if (previous != kNone) {
        for (const Datum& item : items_of(previous)) expected.push_back(item);
      }
      for (std::uint32_t i = first_append; i < read; ++i) expected.push_back(accesses_[i].value());
      return analysis_.read_text(read) + ", but after its own earlier operations it must " +
             (previous == kNone ? "end with " : "be ") + to_brief(Datum::list(std::move(expected)));
    });
  }

  void check_read(const Visit& visit, std::uint32_t read) {
    const std::span<const Datum> items = items_of(read);
    bool is_prefix = true;
    bool ends_with_repeat = false;
    std::uint32_t write = kNone;
    for (std::size_t i = 0; i < items.size(); ++i) {
      const bool agrees = items[i] == longest_items_[i];
      is_prefix = is_prefix && agrees;
      write = agrees ? longest_writes_[i] : view_.find(items[i]);
      analysis_.check_source(read, items[i], write);
      if (write == kNone) continue;
      ends_with_repeat = last_read_in_[write] == read;
      check_place(read, write);
      last_read_in_[write] = read;
    }
    if (!is_prefix) {
      const bool ends_last = analysis_.op_of(read).end >= analysis_.op_of(longest_).end;
      analysis_.report(Anomaly::incompatible_order, ends_last ? read : longest_,
                       ends_last ? longest_ : read, [&](Finding&) {
                         return analysis_.read_text(read) + " and " + analysis_.name_of(longest_) +
                                " read it as " + to_brief(accesses_[longest_].value()) +
                                ", but neither is a prefix of the other";
                       });
    }

    // A read that ends with the transaction's own append adds nothing to the ww edges.
    if (!items.empty() && (ends_with_repeat || !analysis_.observe(read, write))) return;
    if (read == visit.begin && visit.last_write != kNone) analysis_.check_update(read, write);
    if (!is_prefix) return;
    const std::uint32_t next = items.empty() ? 0 : position_[write] + 1;
    if (next == versions_.size()) {
      latest_readers_.push_back(analysis_.end_at(read));
    } else {
      analysis_.graph.add({analysis_.end_at(read), end_of(versions_[next]), kNone, Dependency::rw});
    }
  }

  // An element appears once, and after the one that its transaction appended before it. Elle does
  // not check the latter, and so accepts a store that reverses or drops part of a transaction.
  void check_place(std::uint32_t read, std::uint32_t write) {
    const Write& source = view_.writes[write];
    if (last_read_in_[write] == read) {
      analysis_.report(Anomaly::duplicate_elements, read, source.access, [&](Finding&) {
        return analysis_.read_text(read) + ", which repeats " +
               analysis_.write_text(source.access) + " once";
      });
    } else if (!source.is_first && last_read_in_[write - 1] != read) {
      analysis_.report(Anomaly::incompatible_order, read, source.access, [&](Finding&) {
        return analysis_.read_text(read) + ", but " + analysis_.name_of(source.access) +
               " appended " + to_brief(accesses_[view_.writes[write - 1].access].value()) +
               " before " + to_brief(accesses_[source.access].value());
      });
    }
  }

  // Appends that no read shows come after all versions that were read, in an unknown order.
  void add_write_order() {
    for (std::size_t i = 1; i < versions_.size(); ++i) {
      analysis_.graph.add({end_of(versions_[i - 1]), end_of(versions_[i]), kNone, Dependency::ww});
    }
    unread_.clear();
    for (std::uint32_t write = 0; write < view_.writes.size(); ++write) {
      const Write& source = view_.writes[write];
      if (last_read_in_[write] != kNone || !analysis_.may_commit(source)) continue;
      if (!unread_.empty() && unread_.back().end.vertex == source.op) continue;
      unread_.push_back({.end = end_of(write)});
      if (versions_.empty()) continue;
      analysis_.graph.add({end_of(versions_.back()), end_of(write), kNone, Dependency::ww});
    }
    analysis_.graph.add_all(Dependency::rw, Order::data, latest_readers_, unread_);
  }

  // They are used only if the key has no anomaly, so every read is a prefix of versions_.
  void add_observations(std::uint32_t key) {
    Observations& out = analysis_.observations;
    const auto add_read = [&](std::uint32_t op, std::size_t length, std::uint32_t access) {
      if (length > versions_.size()) return;
      const std::uint32_t writer = length == 0 ? kNone : view_.writes[versions_[length - 1]].op;
      if (writer != op) out.reads.push_back({key, op, writer, access});
    };
    for (std::uint32_t write = 0; write < view_.writes.size(); ++write) {
      const Write& source = view_.writes[write];
      if (!analysis_.may_commit(source)) continue;
      if (source.is_last) out.versions.push_back({key, source.op, source.access});
      if (position_[write] != kNone) {
        add_read(source.op, position_[write], longest_);
      } else if (!source.is_first && position_[write - 1] != kNone) {
        add_read(source.op, versions_.size(), longest_);
      }
    }
    for (const Visit& visit : view_.visits) {
      if (accesses_[visit.begin].is_write) continue;
      add_read(visit.op, items_of(visit.begin).size(), visit.begin);
    }
  }

  Analysis& analysis_;
  const Accesses& accesses_;
  const KeyView& view_;
  bool has_snapshots_ = false;

  // All of the current key. A write is an index into KeyView::writes.
  std::uint32_t longest_ = kNone;  // the access of its longest read
  std::span<const Datum> longest_items_;
  std::vector<std::uint32_t> longest_writes_;  // for each of those items, or kNone
  std::vector<std::uint32_t> versions_;        // the committed ones among them, each once
  std::vector<std::uint32_t> position_;        // by write: where it is in versions_
  std::vector<std::uint32_t> last_read_in_;    // by write: the access of a read
  std::vector<End> latest_readers_;            // of the last of versions_
  std::vector<Target> unread_;
};

}  // namespace
}  // namespace lists

Report check_lists(const History& history, const Models& models, std::uint64_t search_steps) {
  Analysis analysis(history, models);
  lists::ListChecker checker(analysis);
  for (std::uint32_t key = 0; key < analysis.accesses.keys(); ++key) checker.check_key(key);
  return analysis.finish(analysis.search_orders(search_steps));
}

}  // namespace rejoin::sim::history::transactions
