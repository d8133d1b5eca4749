// Steps that generate operations: `workload: { keys, operations, mix, ... }`.
#include <limits>
#include <utility>

#include "model/distribution.hpp"
#include "sim/scenario/format/read.hpp"
#include "sim/scenario/hints/respell.hpp"

namespace rejoin::sim {

namespace {

constexpr std::uint32_t kPpm = 1'000'000;
constexpr std::int64_t kExponentMaxPpm = 10'000'000;
constexpr std::uint64_t kRateMax = 1'000'000;  // a second

std::string share_text(std::uint64_t ppm) {
  return rejoin::to_text(ParamValue(Share{.ppm = static_cast<std::uint32_t>(ppm)}));
}

// `client-1/3..9`, or one: `client-1/3`.
std::optional<action::Workload::Range> kept_range_of(std::string_view text) {
  constexpr std::string_view prefix = "client-";
  const std::size_t slash = text.find('/');
  if (!text.starts_with(prefix) || slash == std::string_view::npos) return std::nullopt;
  const auto client = parse_integer(text.substr(prefix.size(), slash - prefix.size()));
  std::string_view numbers = text.substr(slash + 1);
  const std::size_t dots = numbers.find("..");
  const auto first = parse_integer(numbers.substr(0, dots));
  const auto last =
      dots == std::string_view::npos ? first : parse_integer(numbers.substr(dots + 2));
  if (!client || !first || !last || *client < 1 ||
      *client > std::numeric_limits<std::uint32_t>::max() || *first < 1 || *last < *first) {
    return std::nullopt;
  }
  return action::Workload::Range{.client = ClientId(static_cast<std::uint32_t>(*client)),
                                 .first = static_cast<std::uint64_t>(*first),
                                 .last = static_cast<std::uint64_t>(*last)};
}

// `1KiB..4KiB`, or one.
std::optional<std::pair<std::uint64_t, std::uint64_t>> sizes_of(std::string_view text) {
  const std::size_t dots = text.find("..");
  const auto first = parse_size(text.substr(0, dots));
  const auto last = dots == std::string_view::npos ? first : parse_size(text.substr(dots + 2));
  if (!first || !last) return std::nullopt;
  return std::pair(*first, *last);
}

// `200/s`: the number, and how many such times are in an hour.
std::optional<std::pair<std::uint64_t, std::uint64_t>> rate_of(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto number = parse_integer(text.substr(0, slash));
  const std::string_view unit = slash == std::string_view::npos ? "" : text.substr(slash + 1);
  const std::uint64_t an_hour = unit == "s" ? 3'600 : unit == "m" ? 60 : unit == "h" ? 1 : 0;
  if (!number || an_hour == 0) return std::nullopt;
  return std::pair(static_cast<std::uint64_t>(*number), an_hour);
}

}  // namespace

const std::vector<OperationKey> kMixKeys = {
    {"read", OperationKind::read},     {"write", OperationKind::write},
    {"delete", OperationKind::remove}, {"increment", OperationKind::increment},
    {"add", OperationKind::add},       {"discard", OperationKind::discard},
};

const Form<action::Workload> ScheduleReader::kWorkload = {
    {"keys", "keys", into<&action::Workload::keys>,
     "key-1..key-100, or a list; the most popular first", kRequired},
    {"operations", "count-or-pick", by<&Self::read_operations>, "of all clients together"},
    {"for", "duration", by<&Self::read_lasts>, "instead: as many as begin within it"},
    {"clients", "integer", by<&Self::read_workload_clients>, "that take turns"},
    {"mix", "mix", by<&Self::read_mix>, "shares, together 100%; read and write 50% each"},
    {"popularity", "popularity", by<&Self::read_popularity>, "of keys"},
    {"value-size", "sizes", by<&Self::read_value_size>, "16B, or 1KiB..4KiB"},
    {"elements", "count", by<&Self::read_elements>,
     "of add and discard: element-1 to element-N; 8"},
    {"rate", "frequency", by<&Self::read_rate>,
     "open loop: so many begin, 200/s, of all clients together"},
    {"arrivals", "arrivals", by<&Self::read_arrivals>, "of an open loop"},
    {"think", "range", into<&action::Workload::think>,
     "closed loop: from an answer to the next operation"},
    {"level", "level", nullptr, "of reads and writes"},
    {"read-level", "level", nullptr},
    {"write-level", "level", nullptr, "of all that changes a key"},
    {"via", "node", into<&action::Workload::via>, "coordinator"},
    {"keep", "strings", by<&Self::read_keep>,
     "what is left of it: client-1/7, client-1/3..9; written by shrink"},
};

const Form<action::Workload::Popularity> ScheduleReader::kHot = {
    {"share", "share", into<&action::Workload::Popularity::share>,
     "of the operations; 90% unless said"},
    {"of", "share", into<&action::Workload::Popularity::of>, "of the keys; 10% unless said"},
};

action::Workload ScheduleReader::read_workload(const Entry& entry) {
  action::Workload out;
  if (!want_map(entry.value, entry.key)) return out;
  out.mix = {{OperationKind::read, Share{.ppm = kPpm / 2}},
             {OperationKind::write, Share{.ppm = kPpm / 2}}};
  read_entries(entry.value, "`workload`", kWorkload, out);
  read_workload_levels(entry.value, out);
  const Tree* const keys = entry.value.find("keys");
  if (keys == nullptr) {
    problems_.add(entry.mark, "`workload` needs `keys`, such as key-1..key-100");
    return out;
  }
  bool writes = false;
  const Tree* const mix = entry.value.find("mix");
  for (const auto& [kind, share] : out.mix) {
    writes = writes || (makes_keys(kind) && share.ppm != 0);
    if (changes_key(kind)) operations_.push_back({mix != nullptr ? mix->mark : entry.mark, kind});
  }
  if (!writes) asked_for_.push_back({keys->mark, out.keys});
  return out;
}

void ScheduleReader::read_operations(const Tree& value, action::Workload& out) {
  out.operations = read_count(value, "operations");
}

void ScheduleReader::read_elements(const Tree& value, action::Workload& out) {
  out.elements = read_count(value, "elements");
}

void ScheduleReader::read_lasts(const Tree& value, action::Workload& out) {
  out.lasts = read_as<Duration>(value, "for", ParamType::duration);
  if (out.lasts == 0ns) problems_.add(value.mark, "`for` must be above zero, not " + found(value));
}

void ScheduleReader::read_workload_clients(const Tree& value, action::Workload& out) {
  const std::uint32_t most =
      cluster_known_ ? schedule_.cluster.clients : std::numeric_limits<std::uint32_t>::max();
  out.clients = read_count(value, "clients", most, "cluster.clients, ");
}

void ScheduleReader::read_arrivals(const Tree& value, action::Workload& out) {
  using Arrivals = action::Workload::Arrivals;
  out.arrivals = read_enum<Arrivals>(value, "arrivals", kArrivals).value_or(Arrivals::poisson);
}

// `level` is both.
void ScheduleReader::read_workload_levels(const Tree& workload, action::Workload& out) {
  if (const Tree* const both = workload.find("level")) {
    out.read_level = out.write_level = read_level(*both, "level");
    for (const std::string_view one : {"read-level", "write-level"}) {
      if (const Tree* const also = workload.find(one)) {
        problems_.add(also->mark, "`level` and `" + std::string(one) + "` in one workload",
                      "`level` is both");
      }
    }
    return;
  }
  if (const Tree* const level = workload.find("read-level")) {
    out.read_level = read_level(*level, "read-level");
  }
  if (const Tree* const level = workload.find("write-level")) {
    out.write_level = read_level(*level, "write-level");
  }
}

void ScheduleReader::read_mix(const Tree& mix, action::Workload& out) {
  if (!want_map(mix, "mix")) return;
  out.mix.clear();
  std::uint64_t sum = 0;
  bool whole = true;
  for (const Entry& each : mix.entries) {
    if (is_ignored(each.key)) continue;
    const OperationKey* const key = known_row(each, "`mix`", kMixKeys);
    const auto share =
        key != nullptr ? read_as<Share>(each.value, each.key, ParamType::share) : std::nullopt;
    whole = whole && share.has_value();
    if (!share) continue;
    out.mix[key->kind] = *share;
    sum += share->ppm;
  }
  if (!whole || sum == kPpm) return;
  problems_.add(mix.mark, "the shares of `mix` are 100% together, not " + share_text(sum),
                sum < kPpm ? share_text(kPpm - sum) + " of the operations are of no kind" : "");
}

void ScheduleReader::read_popularity(const Tree& value, action::Workload& workload) {
  action::Workload::Popularity& out = workload.popularity;
  using Kind = action::Workload::Popularity::Kind;
  constexpr std::string_view wanted = "uniform, { zipf: 0.99 } or { hot: { share: 90%, of: 10% } }";
  if (value.is_scalar() && value.text == "uniform") return;
  if (!value.is_map() || value.entries.size() != 1) return wrong(value, "popularity", wanted);
  const Entry& entry = value.entries.front();
  if (normal_name(entry.key) == "zipf") {
    out.kind = Kind::zipf;
    const auto exponent =
        entry.value.is_scalar() ? parse_millionths(entry.value.text) : std::nullopt;
    if (!exponent || *exponent > kExponentMaxPpm) {
      const auto is_right = [](const std::string& text) {
        return parse_millionths(text).has_value();
      };
      return wrong(entry.value, "zipf", "a number such as 0.99, from 0 to 10",
                   entry.value.is_scalar() ? did_you_mean(entry.value.text, is_right) : "");
    }
    out.exponent_ppm = static_cast<std::uint32_t>(*exponent);
  } else if (normal_name(entry.key) == "hot") {
    out.kind = Kind::hot;
    if (!want_map(entry.value, "hot")) return;
    read_form(entry.value, "`hot`", kHot, out);
    if (out.of.ppm == 0) wrong(*entry.value.find("of"), "of", "a share of the keys above zero");
  } else {
    unknown_key(entry, "`popularity`", {"hot", "uniform", "zipf"});
  }
}

void ScheduleReader::read_value_size(const Tree& value, action::Workload& out) {
  constexpr std::string_view wanted = "a size such as 16B, or a range such as 1KiB..4KiB";
  if (!value.is_scalar()) return wrong(value, "value-size", wanted);
  const auto sizes = sizes_of(value.text);
  if (!sizes) {
    const auto is_right = [](const std::string& text) { return sizes_of(text).has_value(); };
    return wrong(value, "value-size", wanted, did_you_mean(value.text, is_right));
  }
  const auto [first, last] = *sizes;
  if (first > last) {
    problems_.add(value.mark, "the range " + found(value) + " is the wrong way round",
                  "write the smaller size first");
    return;
  }
  out.value_size = {.min = first, .max = last};
}

void ScheduleReader::read_rate(const Tree& value, action::Workload& out) {
  constexpr std::string_view wanted = "operations a time, such as 200/s, 30/m or 5/h";
  if (!value.is_scalar()) return wrong(value, "rate", wanted);
  const auto rate = rate_of(value.text);
  if (!rate) {
    const auto is_right = [](const std::string& text) { return rate_of(text).has_value(); };
    return wrong(value, "rate", wanted, did_you_mean(value.text, is_right));
  }
  const auto [number, an_hour] = *rate;
  if (number < 1 || number > kRateMax) {
    problems_.add(value.mark,
                  "`rate` is 1 to " + std::to_string(kRateMax) + " a time, not " + found(value),
                  number == 0 ? "a workload that never begins anything is no workload" : "");
    return;
  }
  out.rate_per_hour = number * an_hour;
}

void ScheduleReader::read_keep(const Tree& value, action::Workload& out) {
  constexpr std::string_view wanted =
      "operations of clients such as client-1/7 or client-1/3..9, ascending and each once";
  out.keep.emplace();
  for (const Tree& item : one_or_many(value)) {
    const auto range = item.is_scalar() ? kept_range_of(item.text) : std::nullopt;
    const bool ascends =
        range &&
        (out.keep->empty() || out.keep->back().client < range->client ||
         (out.keep->back().client == range->client && out.keep->back().last < range->first));
    if (!ascends) return wrong(item, "keep", wanted);
    out.keep->push_back(*range);
  }
}

}  // namespace rejoin::sim
