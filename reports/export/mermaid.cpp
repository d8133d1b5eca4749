#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "reports/export/markup.hpp"
#include "reports/export/pictures.hpp"
#include "reports/run/transactions.hpp"

namespace rejoin::reports {

namespace {

// What ends a message, begins a comment or an entity, or is markup is written as an entity. So is
// the first letter of `end`, which would close a block.
std::string escaped(std::string_view given) {
  const std::string text = one_line(given);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool word_before = i > 0 && (std::isalnum(static_cast<unsigned char>(text[i - 1])) != 0);
    const bool word_after =
        i + 3 < text.size() && (std::isalnum(static_cast<unsigned char>(text[i + 3])) != 0);
    if (std::string_view("#;<>&%{}\"`").find(c) != std::string_view::npos) {
      out += fmt::format("#{};", static_cast<int>(c));
    } else if (!word_before && !word_after && text.substr(i, 3) == "end") {
      out += "#101;";
    } else {
      out += c;
    }
  }
  return out.empty() ? " " : out;
}

// Where the arrows lead to: an event of a host, and what it was.
struct Target {
  std::uint64_t event = 0;
  std::uint32_t host = RunEvents::kNone;
  std::string key;
  std::string says;
  std::vector<const Operation*> transactions{};  // that the violation names
  std::vector<std::string> edges{};              // of its cycle
};

std::optional<Target> target_of(const RunRecord& record, const RunEvents& events,
                                const RunTransactions& index) {
  for (const Violation& violation : record.violations) {
    const std::uint32_t host =
        violation.node.is_none() ? RunEvents::kNone : violation.node.value - 1;
    if (index.is_of_model(violation)) {
      return Target{.event = violation.event,
                    .key = "",
                    .says = violation.invariant + " violated",
                    .transactions = index.named_by(violation),
                    .edges = cycle_lines(violation.diagram)};
    }
    return Target{violation.event, host, violation.key,
                  violation.invariant + " violated at " + to_seconds_text(violation.at)};
  }
  const auto last = std::ranges::max_element(events.messages, {}, [&events](const auto& m) {
    const bool client = m.to >= events.nodes && m.to < events.nodes + events.clients;
    return client ? m.arrive_event : 0;
  });
  if (last == events.messages.end() || last->arrive_event == 0) return std::nullopt;
  return Target{last->arrive_event, last->to,
                last->key == RunEvents::kNone ? "" : events.keys[last->key],
                "no violation; last response at " + to_seconds_text(*last->arrived)};
}

// A violation names a node, but the answer that shows it may have been seen elsewhere.
std::uint32_t host_of_event(const RunEvents& events, const Target& target) {
  for (const RunEvents::Message& message : events.messages) {
    if (message.arrived && message.arrive_event == target.event) return message.to;
    if (message.send_event == target.event) return message.from;
  }
  return target.host;
}

struct Line {
  std::uint64_t event = 0;
  std::uint64_t order = 0;
  std::string text;
  std::uint32_t from = 0;
  std::uint32_t to = 0;
};

class SequenceDiagram {
 public:
  SequenceDiagram(const RunEvents& events, const RunTransactions& index, const Target& target)
      : events_(events),
        index_(index),
        target_(target),
        past_(causal_past(
            events, target.event,
            target.transactions.empty() ? host_of_event(events, target) : RunEvents::kNone)) {}

  std::string draw(std::size_t messages_max) {
    add_messages();
    algo::stable_sort(lines_, {},
                      [](const Line& line) { return std::pair(line.event, line.order); });
    const std::size_t gone = lines_.size() > messages_max ? lines_.size() - messages_max : 0;
    lines_.erase(lines_.begin(), lines_.begin() + static_cast<std::ptrdiff_t>(gone));
    const std::uint64_t first = lines_.empty() ? 0 : lines_.front().event;
    add_facts(first);
    add_ghosts();
    algo::stable_sort(lines_, {}, &Line::event);
    return put(gone);
  }

 private:
  [[nodiscard]] bool is_past(const RunEvents::Message& m) const {
    return m.arrived ? m.arrive_event <= past_[m.to] : m.send_event <= past_[m.from];
  }

  // Of a client's request, or of the reply to it. Null for any other message.
  [[nodiscard]] const Operation* transaction_of(const RunEvents::Message& m) const {
    const std::string& kind = events_.kinds[m.kind];
    if (kind != "ClientRequest" && kind != "ClientReply") return nullptr;
    const auto named = index_.named_in(m.text.str());
    return named.empty() ? nullptr : named.front();
  }

  [[nodiscard]] std::string subject_of(const RunEvents::Message& m) const {
    const Operation* const transaction = transaction_of(m);
    if (transaction == nullptr) return m.key == RunEvents::kNone ? "" : " " + events_.keys[m.key];
    // Only the reply that completed it carries its outputs.
    const bool completes =
        m.arrived && m.arrived == transaction->returned && events_.kinds[m.kind] == "ClientReply";
    return " " + to_name(transaction->id) + " [" +
           (completes ? transaction_text(*transaction) : request_text(*transaction)) + "]";
  }

  // Those of the transactions or the key, if there are any; else those that carry data; else all.
  void add_messages() {
    std::vector<const RunEvents::Message*> all;
    for (const RunEvents::Message& m : events_.messages) {
      if (is_past(m)) all.push_back(&m);
    }
    const auto keep = [&all](auto wanted) {
      if (algo::any_of(all, wanted)) algo::erase_if(all, std::not_fn(wanted));
    };
    keep([](const auto* m) {
      return m->purpose == Purpose::foreground || m->purpose == Purpose::repair;
    });
    if (!target_.key.empty()) {
      keep([this](const auto* m) {
        return m->key != RunEvents::kNone && events_.keys[m->key] == target_.key;
      });
    }
    if (!target_.transactions.empty()) {
      keep([this](const auto* m) {
        return algo::count(target_.transactions, transaction_of(*m)) != 0;
      });
    }
    // An arrow stands where its message arrived, with that time: times run downwards.
    for (const RunEvents::Message* m : all) {
      const std::string what = events_.kinds[m->kind] + subject_of(*m) + ", " +
                               to_seconds_text(m->arrived.value_or(m->sent));
      lines_.push_back(
          {m->arrived ? m->arrive_event : m->send_event, m->serial,
           fmt::format("h{}{}h{}: {}", m->from, m->arrived ? "->>" : "-x", m->to,
                       escaped(m->arrived ? what : what + ", " + events_.fates[m->fate])),
           m->from, m->to});
    }
  }

  void add_facts(std::uint64_t first) {
    constexpr std::size_t kFactsMax = 20;
    static const TreeMap<std::string, std::string> kLifeEvents = {{"ProcessCrashed", "crashes"},
                                                                  {"ProcessStarted", "starts"},
                                                                  {"ProcessHalted", "halts"},
                                                                  {"DiskWiped", "loses its disk"}};
    std::size_t shown = 0;
    for (auto fact = events_.facts.rbegin(); fact != events_.facts.rend(); ++fact) {
      const std::string& kind = events_.fact_kinds[fact->kind];
      const bool removed = !fact->removed.is_none();
      if (!(kLifeEvents.contains(kind) || removed) || fact->host == RunEvents::kNone ||
          fact->event < first || fact->event > target_.event || shown == kFactsMax) {
        continue;
      }
      ++shown;
      const std::string says = removed ? "removes " + to_name(fact->removed) : kLifeEvents.at(kind);
      lines_.push_back({fact->event, 0,
                        fmt::format("Note over h{}: {}", fact->host,
                                    escaped(says + ", " + to_seconds_text(fact->at))),
                        fact->host, fact->host});
    }
  }

  void add_ghosts() {
    for (const RunEvents::Ghost& ghost : events_.ghosts) {
      if (events_.keys[ghost.key] != target_.key || target_.key.empty()) continue;
      std::uint64_t event = target_.event;
      for (const Line& line : lines_) {
        if (line.to == ghost.from) event = std::min(event, line.event);
      }
      lines_.push_back({event, 0,
                        fmt::format("h{}--xh{}: {}", ghost.from, ghost.to,
                                    escaped("never sent: " + target_.key)),
                        ghost.from, ghost.to});
    }
  }

  [[nodiscard]] std::string put(std::size_t gone) const {
    TreeSet<std::uint32_t> hosts;
    for (const Line& line : lines_) hosts.insert({line.from, line.to});
    const std::uint32_t end = target_.host != RunEvents::kNone ? target_.host
                              : hosts.empty()                  ? 0
                                                               : *hosts.begin();
    hosts.insert(end);
    std::string out = "sequenceDiagram\n";
    for (const std::uint32_t host : hosts) {
      out += fmt::format("  participant h{} as {}\n", host, escaped(events_.hosts[host]));
    }
    if (gone != 0) {
      out +=
          fmt::format("  Note over h{}: {} earlier messages are omitted\n", *hosts.begin(), gone);
    }
    for (const Line& line : lines_) out += "  " + line.text + "\n";
    for (const std::string& edge : target_.edges) {
      out += fmt::format("  Note over h{}: {}\n", end, escaped(edge));
    }
    out += fmt::format("  Note over h{}: {}\n", end, escaped(target_.says));
    return out;
  }

  const RunEvents& events_;
  const RunTransactions& index_;
  const Target& target_;
  std::vector<std::uint64_t> past_;
  std::vector<Line> lines_;
};

}  // namespace

std::vector<std::uint64_t> causal_past(const RunEvents& events, std::uint64_t event,
                                       std::uint32_t host) {
  std::vector<std::uint64_t> past(events.hosts.size(), 0);
  if (host >= past.size()) return std::vector<std::uint64_t>(events.hosts.size(), event);
  past[host] = event;
  std::vector<std::vector<const RunEvents::Message*>> arrivals(past.size());
  for (const RunEvents::Message& message : events.messages) {
    if (message.arrived) arrivals[message.to].push_back(&message);
  }
  for (auto& list : arrivals) {
    algo::stable_sort(list, {},
                      [](const auto* m) { return std::pair(m->arrive_event, m->serial); });
  }
  // Each arrival is taken once, as the bound of its host rises; bounds only rise.
  std::vector<std::size_t> taken(past.size(), 0);
  std::vector<std::uint32_t> work{host};
  while (!work.empty()) {
    const std::uint32_t at = work.back();
    work.pop_back();
    const auto& list = arrivals[at];
    for (; taken[at] < list.size() && list[taken[at]]->arrive_event <= past[at]; ++taken[at]) {
      const RunEvents::Message& message = *list[taken[at]];
      if (message.send_event <= past[message.from]) continue;
      past[message.from] = message.send_event;
      work.push_back(message.from);
    }
  }
  return past;
}

std::string mermaid_diagram(const RunRecord& record, const RunEvents& events,
                            std::size_t messages_max) {
  const RunTransactions index(record);
  const std::optional<Target> target = target_of(record, events, index);
  if (target) return SequenceDiagram(events, index, *target).draw(messages_max);
  std::string out = "sequenceDiagram\n";
  for (std::uint32_t node = 0; node < events.nodes; ++node) {
    out += fmt::format("  participant h{} as {}\n", node, escaped(events.hosts[node]));
  }
  return out + "  Note over h0: no client was answered\n";
}

}  // namespace rejoin::reports
