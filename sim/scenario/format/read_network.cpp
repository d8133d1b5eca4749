// What a message meets: latencies, links, troubles.
#include <utility>

#include "model/distribution.hpp"
#include "sim/scenario/format/read.hpp"
#include "sim/scenario/hints/respell.hpp"

namespace rejoin::sim {

const Form<Schedule> ScheduleReader::kNetwork = {
    {"latency", "latency", by<&Self::read_usual_latency>},
    {"latency-by-purpose", "latencies", by<&Self::read_latencies>},
    {"links", "links", by<&Self::read_links>},
};

const Form<NetworkOptions::Link> ScheduleReader::kLink = {
    {"from", "end", into<&NetworkOptions::Link::from>, "a host, or the hosts of zone(SITE)"},
    {"to", "end", into<&NetworkOptions::Link::to>, "a host, or the hosts of zone(SITE)"},
    {"between", "two-ends", by<&Self::read_between>, "two ends, both ways"},
    {"purpose", "purpose", by<&Self::read_purpose>},
    {"latency", "latency", into<&NetworkOptions::Link::latency>, "", kRequired},
};

std::vector<PurposeKey> purpose_keys() {
  std::vector<PurposeKey> out;
  for (std::size_t i = 0; i < kPurposeCount; ++i) {
    out.push_back({to_name(static_cast<Purpose>(i)), static_cast<Purpose>(i)});
  }
  return out;
}

void ScheduleReader::read_network(const Tree& network) {
  read_section(network, "network", kNetwork);
  check_network(network);
}

void ScheduleReader::read_usual_latency(const Tree& value) {
  read_latency(value, schedule_.network.latency);
}

void ScheduleReader::read_latencies(const Entry& entry, Schedule& out) {
  if (!want_map(entry.value, entry.key)) return;
  const std::vector<PurposeKey> purposes = purpose_keys();
  for (const Entry& each : entry.value.entries) {
    if (const PurposeKey* const key = known_row(each, "`latency-by-purpose`", purposes)) {
      const auto index = static_cast<std::size_t>(key->purpose);
      read_latency(each.value, out.network.latency_by_purpose[index].emplace());
    }
  }
}

void ScheduleReader::read_links(const Tree& list) {
  if (!list.is_list()) return wrong(list, "links", "a list of { from, to, purpose, latency }");
  for (const Tree& item : list.items) read_link(item);
}

void ScheduleReader::read_between(const Tree& ends, NetworkOptions::Link& link) {
  if (ends.items.size() != 2) return wrong(ends, "between", "two ends such as [node-1, zone(eu)]");
  link.from = read_end(ends.items[0], "between");
  link.to = read_end(ends.items[1], "between");
}

void ScheduleReader::read_purpose(const Tree& value, NetworkOptions::Link& link) {
  for (const PurposeKey& key : purpose_keys()) {
    if (value.is_scalar() && same_name(key.name, value.text)) link.purpose = key.purpose;
  }
  if (!link.purpose) wrong(value, "purpose", "one of consensus, foreground, membership, repair");
}

void ScheduleReader::read_link(const Tree& item) {
  if (!want_map(item, "links")) return;
  NetworkOptions::Link link;
  read_form(item, "a link", kLink, link);
  const bool both_ways = item.find("between") != nullptr;
  if (both_ways && (item.find("from") != nullptr || item.find("to") != nullptr)) {
    problems_.add(item.find("between")->mark, "`between` is for both ways, `from` and `to` for one",
                  "keep either");
  }
  NetworkOptions::Link back = link;
  std::swap(back.from, back.to);
  const bool is_turned = !(back == link);
  schedule_.network.links.push_back(std::move(link));
  if (both_ways && is_turned) schedule_.network.links.push_back(std::move(back));
}

// `node-1`, `client-1`, `zone(eu)`.
NetworkOptions::End ScheduleReader::read_end(const Tree& value, std::string_view name) {
  const auto selector = value.is_scalar() ? parse_selector(value.text)
                                          : tl::expected<Selector, std::string>(Selector{});
  if (selector && selector->kind == Selector::Kind::zone) {
    sites_.push_back({value.mark, selector->argument});
    return {.host = {}, .site = selector->argument};
  }
  const bool is_host =
      selector && value.is_scalar() &&
      (selector->kind == Selector::Kind::node || selector->kind == Selector::Kind::client);
  if (!is_host) {
    const auto is_end = [](const std::string& text) { return parse_selector(text).has_value(); };
    wrong(value, name, "a host such as node-1 or client-1, or the hosts of a site: zone(eu)",
          value.is_scalar() ? did_you_mean(value.text, is_end) : "");
    return {};
  }
  return {.host = read_address(value, name).value_or(Address{}), .site = {}};
}

void ScheduleReader::check_network(const Tree& network) {
  if (!problems_.empty()) return;
  const WeatherOptions& weather = schedule_.network.weather;
  const StreamOptions& stream = schedule_.network.stream;
  if (weather.slot == 0ns && !(weather == WeatherOptions{})) {
    problems_.add(network.find("weather")->mark, "weather needs a `slot`: how long it holds",
                  "such as { slot: 10s, rough: 20%, extra: 50ms..200ms }");
  }
  if (stream.rto_min > stream.rto_max) {
    problems_.add(network.find("stream")->mark,
                  "`rto-min` is at most `rto-max`: " + rejoin::to_text(stream.rto_min) +
                      " is more than " + rejoin::to_text(stream.rto_max));
  }
}

// ---- Latencies -----------------------------------------------------------------------------

const Form<LatencyOptions::Part> ScheduleReader::kPart = {
    {"weight", "positive", into<&LatencyOptions::Part::weight>, "relative to the others'"},
    {"latency", "latency", into<&LatencyOptions::Part::latency>, "", kRequired},
};

const Form<LatencyOptions::Bucket> ScheduleReader::kBucket = {
    {"range", "range", into<&LatencyOptions::Bucket::range>, "", kRequired},
    {"weight", "positive", into<&LatencyOptions::Bucket::weight>, "relative to the others'"},
};

template <class T>
std::vector<T> ScheduleReader::read_list(const Tree& list, std::string_view name,
                                         const Form<T>& form, std::string_view item_called) {
  std::string keys;
  for (const FormKey<T>& key : form) keys += (keys.empty() ? "" : ", ") + std::string(key.name);
  std::vector<T> out;
  for (const Tree& item : one_or_many(list)) {
    if (list.is_list() && item.is_map()) {
      read_form(item, item_called, form, out.emplace_back());
    } else {
      wrong(item, name, "a list of { " + keys + " }");
    }
  }
  return out;
}

void ScheduleReader::read_latency(const Tree& value, LatencyOptions& out) {
  constexpr std::string_view wanted =
      "a duration, a range, or a distribution such as { exponential: 1ms, floor: 200us }";
  if (value.is_scalar()) {
    const auto range = parse_duration_range(value.text);
    if (!range) {
      const ParamSpec spec{"latency", ParamType::latency, {}, {}, {}, {}};
      return wrong(value, "latency", wanted, hint_for(value, spec));
    }
    out = range->min == range->max ? constant_latency(range->min) : uniform_latency(*range);
    if (const auto problem = problem_of(out)) problems_.add(value.mark, problem->says);
    return;
  }
  if (!value.is_map() || is_pick(value)) return wrong(value, "latency", wanted);
  out = {};
  out.distribution.clear();
  for (const Entry& entry : value.entries) {
    if (is_ignored(entry.key)) continue;
    const std::string key = normal_name(entry.key);
    if (key == "floor" || key == "cap") {
      const auto read = read_as<Duration>(entry.value, entry.key, ParamType::duration);
      (key == "floor" ? out.floor : out.cap) = read.value_or(0ns);
      continue;
    }
    const DistributionSpec* const spec = Distributions::find(entry.key);
    if (spec == nullptr) {
      unknown_key(entry, "`latency`", known_keys(Distributions::all(), {"cap", "floor"}));
      out.distribution = "unknown";
      continue;
    }
    if (!out.distribution.empty()) return wrong(value, "latency", wanted);
    out.distribution = spec->name;
    if (spec->has_parts) {
      out.parts = read_list(entry.value, "mixture", kPart, "a part of a mixture");
    } else if (spec->has_buckets) {
      out.buckets = read_list(entry.value, "histogram", kBucket, "a bucket of a histogram");
    } else {
      const Vocabulary::Plugin plugin{std::string(spec->name), spec->params};
      out.params = read_params(entry.value, plugin, entry.mark, true);
    }
  }
  if (out.distribution.empty()) return wrong(value, "latency", wanted);
  if (!problems_.empty()) return;  // perhaps of these values
  if (const auto problem = problem_of(out)) {
    problems_.add(blamed(value, out, *problem).mark, problem->says);
  }
}

// The value that the problem is of; the whole latency when it is of no single one.
const Tree& ScheduleReader::blamed(const Tree& latency, const LatencyOptions& options,
                                   const ValueProblem& problem) {
  const Tree* const bound = latency.find(problem.value);
  if (bound != nullptr && (problem.value == "floor" || problem.value == "cap")) return *bound;
  const Tree* const inner = latency.find(options.distribution);
  if (inner == nullptr) return latency;
  if (problem.item && inner->is_list() && *problem.item < inner->items.size()) {
    const Tree& item = inner->items[*problem.item];
    const Tree* const value = item.find(problem.value);
    return value != nullptr ? *value : item;
  }
  const Tree* const value = inner->is_map() ? inner->find(problem.value) : nullptr;
  return value != nullptr ? *value : *inner;
}

}  // namespace rejoin::sim
