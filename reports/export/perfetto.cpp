#include <algorithm>
#include <optional>

#include "model/algo.hpp"
#include "model/text/json_writer.hpp"
#include "model/tree_map.hpp"
#include "reports/export/pictures.hpp"
#include "reports/html/page_rows.hpp"
#include "reports/json.hpp"
#include "reports/run/outcomes.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::reports {

namespace {

constexpr std::int64_t kSliceMax = 1'000;  // ns
// Threads of a process: the protocols, by purpose, and these.
constexpr std::uint32_t kStateThread = 1;
constexpr std::uint32_t kFactThread = 2;
constexpr std::uint32_t kFirstPurposeThread = 3;
// Process 0 is the kernel's to Perfetto.
constexpr std::uint32_t kFirstProcess = 1;

std::uint32_t process_of(std::uint32_t host) {
  return host + kFirstProcess;
}
std::uint32_t thread_of(Purpose purpose) {
  return kFirstPurposeThread + static_cast<std::uint32_t>(purpose);
}

struct Slice {
  std::int64_t at = 0;
  const RunEvents::Message* message = nullptr;
  bool arrives = false;
};

class Writer {
 public:
  Writer(const RunRecord& record, const RunEvents& events)
      : record_(record),
        events_(events),
        world_(process_of(static_cast<std::uint32_t>(events.hosts.size()))) {}

  std::string take() {
    constexpr std::size_t kMessageBytes = 1'500;
    constexpr std::size_t kOperationBytes = 500;
    out_.reserve(events_.messages.size() * kMessageBytes +
                 record_.history.size() * kOperationBytes);
    out_.open_object().key("traceEvents").open_array();
    name_all();
    write_messages();
    write_facts();
    write_states();
    write_operations();
    write_steps();
    out_.close_array().key("displayTimeUnit").text("ns").key("otherData").open_object();
    out_.key("scenario").text(record_.scenario).key("seed").number(record_.seed);
    out_.key("digest").text(to_hex(record_.digest));
    out_.key("messages left out").number(events_.hidden.messages);
    out_.key("facts left out").number(events_.hidden.facts);
    std::string text = out_.close_object().close_object().take();
    text += '\n';
    return text;
  }

 private:
  // Opens the object of an event. The format counts in microseconds.
  JsonWriter& event(std::string_view phase, std::string_view name, std::uint32_t process,
                    std::uint32_t thread, std::int64_t at_ns) {
    out_.open_object().key("ph").text(phase).key("name").text(name).key("pid").number(process);
    return out_.key("tid").number(thread).key("ts").thousandths(at_ns);
  }

  void name(std::string_view what, std::uint32_t process, std::uint32_t thread, const Json& args) {
    out_.open_object().key("ph").text("M").key("name").text(what);
    out_.key("pid").number(process).key("tid").number(thread);
    out_.key("args").open_object().members_of(dumped(args)).close_object().close_object();
  }

  void name_all() {
    for (std::uint32_t host = 0; host < events_.hosts.size(); ++host) {
      const std::uint32_t process = process_of(host);
      name("process_name", process, 0, {{"name", events_.hosts[host]}});
      name("process_sort_index", process, 0, {{"sort_index", process}});
      if (host < events_.nodes) name("thread_name", process, kStateThread, {{"name", "state"}});
      name("thread_name", process, kFactThread, {{"name", "facts"}});
      for (std::size_t p = 0; p < kPurposeCount; ++p) {
        const auto purpose = static_cast<Purpose>(p);
        name("thread_name", process, thread_of(purpose), {{"name", to_name(purpose)}});
      }
    }
    name("process_name", world_, 0, {{"name", "steps and faults"}});
    name("process_sort_index", world_, 0, {{"sort_index", 0}});
    name("thread_name", world_, kStateThread, {{"name", "steps"}});
    name("thread_name", world_, kFactThread, {{"name", "faults"}});
  }

  // Slices of one thread must not overlap: what happens at one instant follows each other by a
  // nanosecond.
  void write_messages() {
    std::vector<Slice> slices;
    for (const RunEvents::Message& message : events_.messages) {
      slices.push_back({ns(message.sent), &message, false});
      if (message.arrived) slices.push_back({ns(*message.arrived), &message, true});
    }
    algo::stable_sort(slices, {}, &Slice::at);
    TreeMap<std::pair<std::uint32_t, std::uint32_t>, std::vector<std::size_t>> threads;
    std::vector<std::int64_t> sent(events_.messages.size());
    for (std::size_t i = 0; i < slices.size(); ++i) {
      Slice& slice = slices[i];
      const RunEvents::Message& message = *slice.message;
      std::int64_t& sent_at = sent[static_cast<std::size_t>(&message - events_.messages.data())];
      auto& thread =
          threads[{slice.arrives ? message.to : message.from, thread_of(message.purpose)}];
      if (!thread.empty()) slice.at = std::max(slice.at, slices[thread.back()].at + 1);
      if (slice.arrives) slice.at = std::max(slice.at, sent_at + 1);
      if (!slice.arrives) sent_at = slice.at;
      thread.push_back(i);
    }
    for (const auto& [where, list] : threads) {
      for (std::size_t i = 0; i < list.size(); ++i) {
        const std::int64_t at = slices[list[i]].at;
        const std::int64_t length =
            i + 1 == list.size() ? kSliceMax : std::min(kSliceMax, slices[list[i + 1]].at - at);
        write_slice(slices[list[i]], process_of(where.first), where.second, length);
      }
    }
  }

  void write_slice(const Slice& slice, std::uint32_t process, std::uint32_t thread,
                   std::int64_t length) {
    const RunEvents::Message& message = *slice.message;
    const std::string& kind = events_.kinds[message.kind];
    const std::string& other = events_.hosts[slice.arrives ? message.from : message.to];
    event("X", kind + (slice.arrives ? " from " : " to ") + other, process, thread, slice.at);
    out_.key("cat").text(to_name(message.purpose)).key("dur").thousandths(length);
    out_.key("args").open_object().key("message").text(message.text.str());
    out_.key("bytes").number(message.bytes).key("fate").text(events_.fates[message.fate]);
    out_.key("event").number(slice.arrives ? message.arrive_event : message.send_event);
    out_.close_object().close_object();
    if (!message.arrived) return;
    event(slice.arrives ? "f" : "s", kind, process, thread, slice.at);
    out_.key("cat").text("message").key("id").number(message.serial + 1);
    if (slice.arrives) out_.key("bp").text("e");
    out_.close_object();
  }

  // On its thread: Perfetto puts what is global, or of a process, on a track of its own without a
  // name. This leaves the event and its arguments open.
  JsonWriter& instant(std::string_view name, std::uint32_t process, std::uint32_t thread,
                      MonotonicTime at) {
    return event("i", name, process, thread, ns(at)).key("s").text("t").key("args").open_object();
  }

  void write_facts() {
    for (const RunEvents::FactRow& fact : events_.facts) {
      const bool world = fact.host == RunEvents::kNone;
      if (fact.routine && !world) continue;
      const std::string text = fact.text.str();
      instant(world ? text : events_.fact_kinds[fact.kind], world ? world_ : process_of(fact.host),
              kFactThread, fact.at);
      out_.key("fact").text(text).key("event").number(fact.event).close_object().close_object();
    }
  }

  void write_states() {
    for (std::uint32_t node = 0; node < events_.nodes; ++node) {
      const auto& spans = events_.spans[node];
      for (std::size_t i = 0; i < spans.size();) {
        std::size_t next = i + 1;
        while (next < spans.size() && spans[next].what.state == spans[i].what.state) ++next;
        event("X", to_name(spans[i].what.state), process_of(node), kStateThread, ns(spans[i].from));
        out_.key("cat").text("state");
        out_.key("dur").thousandths(ns(spans[next - 1].to) - ns(spans[i].from)).close_object();
        i = next;
      }
      for (const RunEvents::NodeSpan& span : spans) {
        counter("missing keys", node, span.from).key("stale").number(span.what.stale_keys);
        out_.key("missing").number(span.what.missing_keys).close_object().close_object();
        counter("keys", node, span.from).key("keys").number(span.what.keys);
        out_.close_object().close_object();
      }
    }
  }

  // This leaves the event and its arguments open.
  JsonWriter& counter(const char* name, std::uint32_t node, MonotonicTime at) {
    out_.open_object().key("ph").text("C").key("name").text(name);
    out_.key("pid").number(process_of(node)).key("ts").thousandths(ns(at));
    return out_.key("args").open_object();
  }

  void write_operations() {
    std::uint64_t id = 0;
    for (const Operation& operation : record_.history) {
      const std::uint32_t process = process_of(events_.nodes + operation.id.client.value - 1);
      const bool stale = events_.stale_reads.contains(operation.id);
      std::optional<sim::history::Op> op;
      if (operation.kind == OperationKind::transaction) op = sim::history::op_of(operation);
      const std::string name = op ? sim::history::to_text(*op)
                                  : std::string(to_name(operation.kind)) + " " + operation.key +
                                        (stale ? " (stale)" : "");
      event("b", name, process, kFactThread, ns(operation.invoked));
      out_.key("cat").text("operation").key("id").number(++id);
      out_.key("args").open_object().key("id").text(to_name(operation.id));
      if (op) {
        out_.key("model").text(sim::history::workload_of(operation));
        out_.key("result").text(sim::history::to_name(op->outcome));
      } else {
        out_.key("value").text(shown_value(operation.value));
        out_.key("result").text(result_name(operation)).key("stale").boolean(stale);
      }
      out_.close_object().close_object();
      event("e", name, process, kFactThread, ns(operation.returned.value_or(record_.virtual_end)));
      out_.key("cat").text("operation").key("id").number(id).close_object();
    }
  }

  void write_steps() {
    for (const Transition& step : record_.transitions) {
      instant(step.label + ": " + step.what, world_, kStateThread, step.at);
      out_.close_object().close_object();
    }
    for (const Violation& violation : record_.violations) {
      const std::uint32_t process =
          violation.node.is_none() ? world_ : process_of(violation.node.value - 1);
      instant(violation.invariant + " broken", process, kFactThread, violation.at);
      out_.key("says").text(violation.says).key("expected").boolean(violation.expected);
      out_.close_object().close_object();
    }
  }

  const RunRecord& record_;
  const RunEvents& events_;
  std::uint32_t world_;
  JsonWriter out_;
};

}  // namespace

std::string perfetto_json(const RunRecord& record, const RunEvents& events) {
  return Writer(record, events).take();
}

}  // namespace rejoin::reports
