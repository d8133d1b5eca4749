#include "reports/html/page_rows.hpp"

#include <algorithm>
#include <deque>
#include <string>
#include <string_view>

#include "model/algo.hpp"
#include "model/flat_map.hpp"
#include "reports/values.hpp"

namespace rejoin::reports {

namespace page_rows {
namespace {

using Message = RunEvents::Message;
using FactRow = RunEvents::FactRow;

std::int64_t index_or_none(std::uint32_t index) {
  return index == RunEvents::kNone ? -1 : std::int64_t{index};
}

// A large value takes thousands of TCP segments. This returns the messages without the middle of
// such transfers: the full segments after the first two that simply arrived, and their
// acknowledgements. The names are those of sim/servers/linux/network/tcp.
std::vector<std::uint32_t> without_bulk(const RunEvents& events) {
  constexpr std::uint32_t kFullSegmentBytes = 1'368;
  constexpr std::uint32_t kSegmentsShown = 2;
  const auto kind_named = [&events](std::string_view name) {
    return static_cast<std::uint32_t>(algo::find(events.kinds, name) - events.kinds.begin());
  };
  const std::uint32_t bytes = kind_named("bytes");
  const std::uint32_t ack = kind_named("ack");
  FlatMap<std::uint32_t> full_in_a_row;  // by link
  FlatMap<bool> omitted_arrivals;        // by event
  std::vector<std::uint32_t> out;
  for (std::uint32_t i = 0; i < events.messages.size(); ++i) {
    const Message& m = events.messages[i];
    const bool is_delivered = m.fate == 0 && m.arrived;
    if (m.kind == ack) {
      if (is_delivered && omitted_arrivals.find(m.send_event) != nullptr) continue;
    } else {
      std::uint32_t& full = full_in_a_row[std::uint64_t{m.from} << 32U | m.to];
      if (m.kind != bytes || m.bytes < kFullSegmentBytes) full = 0;
      if (m.bytes >= kFullSegmentBytes && ++full > kSegmentsShown && is_delivered) {
        omitted_arrivals[m.arrive_event] = true;
        continue;
      }
    }
    out.push_back(i);
  }
  return out;
}

EventSelection select_rows(const RunEvents& events, const std::vector<MonotonicTime>& marks,
                           const EventLimits& limits) {
  EventSelection out = most_relevant(events, limits, marks);
  if (algo::count(events.kinds, "bytes") == 0) return out;
  const std::vector<std::uint32_t> candidates = without_bulk(events);
  RunEvents outlines;
  outlines.kinds = events.kinds;
  for (const std::uint32_t each : candidates) {
    const Message& m = events.messages[each];
    outlines.messages.push_back(
        {.sent = m.sent, .arrived = {}, .kind = m.kind, .purpose = m.purpose});
  }
  out.messages = most_relevant(outlines, limits, marks).messages;
  for (std::uint32_t& each : out.messages) each = candidates[each];
  return out;
}

struct RowTexts {
  std::deque<std::string> list{"omitted to keep this page small; `rejoin run --trace` prints it"};
  std::vector<std::size_t> indices;  // of `list`: for the selected messages, and then the facts
};

// Lists each text once, as far as they fit. Those of the rows nearest to a mark come first.
RowTexts texts_of(const RunEvents& events, const EventSelection& rows,
                  const std::vector<MonotonicTime>& marks, std::size_t bytes_max) {
  std::vector<const EventText*> texts;
  std::vector<std::pair<std::int64_t, std::size_t>> order;
  const auto add = [&](MonotonicTime at, const EventText& text) {
    order.emplace_back(distance_to(marks, at), texts.size());
    texts.push_back(&text);
  };
  for (const std::uint32_t m : rows.messages) add(events.messages[m].sent, events.messages[m].text);
  for (const std::uint32_t f : rows.facts) add(events.facts[f].at, events.facts[f].text);
  std::sort(order.begin(), order.end());
  RowTexts out;
  out.indices.resize(texts.size());
  FlatMap<std::size_t, std::string_view> listed;
  std::size_t bytes = 0;
  for (const auto& [distance, row] : order) {
    std::string text = texts[row]->str();
    if (const std::size_t* const known = listed.find(text)) {
      out.indices[row] = *known;
    } else if (bytes <= bytes_max) {
      bytes += text.size();
      out.indices[row] = out.list.size();
      out.list.push_back(std::move(text));
      listed[out.list.back()] = out.indices[row];
    }
  }
  return out;
}

void write_texts(JsonWriter& out, const char* name, const auto& texts) {
  out.key(name).open_array();
  for (const std::string& each : texts) out.text(each);
  out.close_array();
}

void write_messages(JsonWriter& out, const RunEvents& events, const EventSelection& rows,
                    const RowTexts& texts) {
  const auto column = [&](const char* name, auto write) {
    out.key(name).open_array();
    for (const std::uint32_t row : rows.messages) write(events.messages[row]);
    out.close_array();
  };
  out.key("messages").open_object();
  column("sent", [&](const Message& m) { out.number(ns(m.sent)); });
  column("arrived", [&](const Message& m) { write_time(out, m.arrived); });
  column("from", [&](const Message& m) { out.number(m.from); });
  column("to", [&](const Message& m) { out.number(m.to); });
  column("kind", [&](const Message& m) { out.number(m.kind); });
  column("purpose", [&](const Message& m) { out.number(static_cast<unsigned>(m.purpose)); });
  column("bytes", [&](const Message& m) { out.number(m.bytes); });
  column("fate", [&](const Message& m) { out.number(m.fate); });
  column("key", [&](const Message& m) { out.number(index_or_none(m.key)); });
  column("send_event", [&](const Message& m) { out.number(m.send_event); });
  column("arrive_event",
         [&](const Message& m) { m.arrived ? out.number(m.arrive_event) : out.null(); });
  std::size_t next = 0;
  column("text", [&](const Message&) { out.number(texts.indices[next++]); });
  out.close_object();
}

void write_facts(JsonWriter& out, const RunEvents& events, const EventSelection& rows,
                 const RowTexts& texts) {
  const auto column = [&](const char* name, auto write) {
    out.key(name).open_array();
    for (const std::uint32_t row : rows.facts) write(events.facts[row]);
    out.close_array();
  };
  out.key("facts").open_object();
  column("at", [&](const FactRow& f) { out.number(ns(f.at)); });
  column("event", [&](const FactRow& f) { out.number(f.event); });
  column("host", [&](const FactRow& f) { out.number(index_or_none(f.host)); });
  column("kind", [&](const FactRow& f) { out.number(f.kind); });
  std::size_t next = rows.messages.size();
  column("text", [&](const FactRow&) { out.number(texts.indices[next++]); });
  column("key", [&](const FactRow& f) { out.number(index_or_none(f.key)); });
  out.close_object();
}

void write_ghosts(JsonWriter& out, const RunEvents& events) {
  out.key("ghosts").open_array();
  for (const RunEvents::Ghost& ghost : events.ghosts) {
    out.open_object().key("at").number(ns(ghost.at));
    out.key("from").number(ghost.from).key("to").number(ghost.to);
    out.key("key").number(index_or_none(ghost.key)).key("says").text(ghost.says).close_object();
  }
  out.close_array();
}

}  // namespace
}  // namespace page_rows

void write_time(JsonWriter& out, std::optional<MonotonicTime> time) {
  time ? out.number(ns(*time)) : out.null();
}

EventSelection write_rows(JsonWriter& out, const RunEvents& events,
                          const std::vector<MonotonicTime>& marks, const PageLimits& limits) {
  EventSelection rows =
      page_rows::select_rows(events, marks, {.messages = limits.messages, .facts = limits.facts});
  const page_rows::RowTexts texts = page_rows::texts_of(events, rows, marks, limits.text_bytes);
  page_rows::write_messages(out, events, rows, texts);
  page_rows::write_texts(out, "kinds", events.kinds);
  out.key("purposes").open_array();
  for (std::size_t p = 0; p < kPurposeCount; ++p) out.text(to_name(static_cast<Purpose>(p)));
  out.close_array();
  page_rows::write_texts(out, "fates", events.fates);
  page_rows::write_texts(out, "keys", events.keys);
  page_rows::write_texts(out, "strings", texts.list);
  page_rows::write_facts(out, events, rows, texts);
  page_rows::write_texts(out, "fact_kinds", events.fact_kinds);
  page_rows::write_ghosts(out, events);
  return rows;
}

}  // namespace rejoin::reports
