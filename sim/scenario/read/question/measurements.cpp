// `measure` and `published`: what `rejoin run` measures over the trials, and what it expects.
#include <algorithm>
#include <cmath>

#include "model/algo.hpp"
#include "model/records/metrics.hpp"
#include "sim/scenario/merge/pick.hpp"
#include "sim/scenario/read/expect.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/question/question.hpp"
#include "sim/scenario/read/references.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {
namespace measure_format {
namespace {

using Kind = Measurement::Kind;
using Unit = Measurement::Unit;

// Digits with an optional point, such as `1.582` or `.05`.
std::optional<double> decimal(std::string_view text) {
  double value = 0;
  double scale = 0;  // 0 before the point
  std::size_t digits = 0;
  for (const char c : text) {
    if (c == '.' && scale == 0) {
      scale = 1;
    } else if (c >= '0' && c <= '9' && ++digits <= 18) {
      value = value * 10 + (c - '0');
      scale *= 10;
    } else {
      return std::nullopt;
    }
  }
  if (digits == 0) return std::nullopt;
  return scale == 0 ? value : value / scale;
}

std::optional<double> percentage(std::string_view text) {
  const auto percent =
      text.ends_with('%') ? decimal(text.substr(0, text.size() - 1)) : std::nullopt;
  return percent ? std::optional(*percent / 100) : std::nullopt;
}

// In the unit of the samples.
std::optional<double> quantity(std::string_view text, Unit unit) {
  if (unit == Unit::nanoseconds) {
    const auto time = parse_duration(text);
    return time ? std::optional(static_cast<double>(time->count())) : std::nullopt;
  }
  if (const auto size = parse_size(text); size && unit == Unit::bytes)
    return static_cast<double>(*size);
  std::optional<double> number = decimal(text);
  if (unit == Unit::bytes) return number;
  if (!number) number = percentage(text);
  return number ? std::optional(*number * kSampleOne) : std::nullopt;
}

std::string_view example_of(Unit unit) {
  if (unit == Unit::nanoseconds) return "a duration such as 430ms";
  if (unit == Unit::bytes) return "a size such as 64KiB";
  return unit == Unit::share ? "a share such as 97.4% or 0.974" : "a number such as 1.5";
}

// None if the key names no statistic.
std::optional<Measurement::Target> statistic_named(const std::string& key) {
  const std::string name = normal_name(key);
  if (name == "mean" || name == "share") return Measurement::Target{.statistic = name};
  const std::optional<double> percent = name == "min"      ? 0
                                        : name == "median" ? 50
                                        : name == "max"    ? 100
                                        : name.starts_with('p')
                                            ? decimal(std::string_view(name).substr(1))
                                            : std::nullopt;
  if (!percent || *percent > 100) return std::nullopt;
  return Measurement::Target{
      .statistic = name,
      .quantile = static_cast<std::uint32_t>(std::floor(*percent * 10'000 + 0.5))};
}

// Whether it means the same nodes at every moment of a run.
bool is_fixed(const Selector& selector) {
  using Who = Selector::Kind;
  return selector.kind == Who::node || selector.kind == Who::nodes || selector.kind == Who::zone ||
         selector.kind == Who::twin || selector.kind == Who::all;
}

bool is_of_every_system(trigger::When::What what) {
  using What = trigger::When::What;
  return what == What::started || what == What::ended || what == What::crashed ||
         what == What::halted || what == What::leader || what == What::logged ||
         what == What::acknowledged;
}

}  // namespace
}  // namespace measure_format

namespace {

std::optional<double> read_quantity(ReadContext& in, const Tree& value, std::string_view name,
                                    Measurement::Unit unit) {
  const auto out = value.is_scalar() ? measure_format::quantity(value.text, unit) : std::nullopt;
  if (!out) wrong(in, value, name, measure_format::example_of(unit));
  return out;
}

// A percentage is relative to the value. Anything else is absolute.
void read_tolerance(ReadContext& in, const Tree& within, Measurement::Unit unit,
                    Measurement::Target& target) {
  const double value = target.value.value_or(0);
  const std::optional<double> relative = measure_format::percentage(within.text);
  const double margin =
      relative ? *relative * value : read_quantity(in, within, "within", unit).value_or(0);
  target.at_least = value - margin;
  target.at_most = value + margin;
  target.tolerance = within.text;
}

void read_bounds(ReadContext& in, const Entry& entry, Measurement::Unit unit,
                 Measurement::Target& target) {
  const std::size_t before = in.problems.size();
  for (const Entry& bound : entry.value.entries) {
    if (same_name(bound.key, "at-least")) {
      target.at_least = read_quantity(in, bound.value, bound.key, unit);
    } else if (same_name(bound.key, "at-most")) {
      target.at_most = read_quantity(in, bound.value, bound.key, unit);
    } else if (!is_ignored(bound.key)) {
      unknown_key(in, bound, "`" + entry.key + "`", {"at-least", "at-most"});
    }
  }
  if (in.problems.size() != before) return;
  if (!target.at_least && !target.at_most) {
    wrong(in, entry.value, entry.key, "a value, `at-least` or `at-most`");
  } else if (target.at_least && target.at_most && *target.at_least > *target.at_most) {
    in.problems.add(entry.mark, "`at-least` is above `at-most`");
  }
}

void read_targets(ReadContext& in, const Tree& map, Measurement& out) {
  if (!want_map(in, map, "expect")) return;
  const Tree* const within = map.find("within");
  bool has_value = false;
  for (const Entry& entry : map.entries) {
    if (is_ignored(entry.key) || &entry.value == within) continue;
    std::optional<Measurement::Target> target = measure_format::statistic_named(entry.key);
    if (!target) {
      unknown_key(in, entry, "`expect`",
                  {"max", "mean", "median", "min", "p90", "p99", "p99.9", "share", "within"});
      has_value = true;
      continue;
    }
    if (target->statistic == "share" && out.unit != Measurement::Unit::share) {
      in.problems.add(entry.mark, "`" + out.name + "` is not a share",
                      "use `mean`, or add `above` or `per`");
    }
    if (entry.value.is_map()) {
      read_bounds(in, entry, out.unit, *target);
    } else {
      has_value = true;
      target->value = read_quantity(in, entry.value, entry.key, out.unit);
      if (within != nullptr) {
        read_tolerance(in, *within, out.unit, *target);
      } else {
        in.problems.add(
            entry.mark, "`" + entry.key + "` needs a tolerance",
            "add `within: 3%`, or write bounds such as { at-most: " + entry.value.text + " }");
      }
    }
    const bool is_probability = out.above || out.kind == Measurement::Kind::fresh_reads;
    const std::optional<double> highest =
        target->value ? target->value : std::max(target->at_least, target->at_most);
    if (is_probability && highest > kSampleOne) {
      in.problems.add(entry.value.mark, "`" + out.name + "` cannot be above 100%",
                      "write 5% or 0.05");
    }
    out.targets.push_back(*std::move(target));
  }
  if (within != nullptr && !has_value) {
    in.problems.add(within->mark, "`within` needs a value to be near, such as `mean: 430ms`");
  } else if (map.entries.empty()) {
    wrong(in, map, "expect", "at least one statistic");
  }
}

Measurement read_measurement(ReadContext& in, const Entry& entry) {
  using measure_format::Kind;
  using measure_format::Unit;
  const Tree& map = entry.value;
  Measurement out{.name = entry.key};
  const std::size_t before = in.problems.size();
  read_form(in, map, "a measurement", kMeasurementForm, out);
  if (in.problems.size() != before) return out;
  std::size_t kinds = out.kind != Kind::count && (out.from || out.to) ? 1 : 0;
  for (const char* const key : {"count", "metric", "latency", "fresh-reads", "load"}) {
    kinds += map.find(key) != nullptr ? 1U : 0U;
  }
  if (kinds != 1 || (out.kind == Kind::duration && !out.to)) {
    in.problems.add(
        entry.mark, "the measurement `" + entry.key + "` must measure exactly one thing",
        "give it `to`, `count`, `metric`, `latency`, `fresh-reads` or `load`; only `to` and "
        "`count` take an interval");
    return out;
  }
  out.unit = out.kind == Kind::metric                            ? unit_of(out.subject)
             : out.kind == Kind::count || out.kind == Kind::load ? Unit::number
             : out.kind == Kind::fresh_reads                     ? Unit::share
                                                                 : Unit::nanoseconds;
  if (out.per && (out.unit != Unit::number || out.kind == Kind::load)) {
    in.problems.add(mark_of(map, "per", entry.mark), "`per` applies only to counts");
  }
  out.is_scaled = out.unit == Unit::number;
  if (out.per) out.unit = Unit::share;
  if (const Tree* const above = map.find("above")) {
    out.above = static_cast<std::int64_t>(read_quantity(in, *above, "above", out.unit).value_or(0));
    out.unit = Unit::share;
  }
  if (const Tree* const expect = map.find("expect")) {
    if (expect->is_list() && expect->items.empty())
      wrong(in, *expect, "expect", "at least one statistic");
    for (const Tree& each : one_or_many(*expect)) read_targets(in, each, out);
  }
  return out;
}

trigger::When read_moment(ReadContext& in, const Entry& entry) {
  if (entry.value.is_scalar()) {
    return {.what = trigger::When::What::started,
            .node = {},
            .text = read_label(in, entry.value, entry.key)};
  }
  const Trigger event = read_when(in, entry.value);
  if (std::holds_alternative<trigger::Quiet>(event)) {
    in.problems.add(entry.value.mark, "`" + entry.key + "` cannot wait for `quiet`",
                    "let a step wait for it, and write that step's label here");
  }
  const auto* const when = std::get_if<trigger::When>(&event);
  if (when == nullptr) return {};
  if (!algo::all_of(when->who, measure_format::is_fixed)) {
    in.problems.add(entry.value.mark,
                    "`" + entry.key + "` cannot select nodes by a role, which may change",
                    "write node names or `any`, or the label of a step that waits for the event");
  }
  if (!capabilities_of(in.schedule).reports_internals &&
      !measure_format::is_of_every_system(when->what)) {
    in.problems.add(entry.value.mark, "only the built-in node has the event of `" + entry.key + "`",
                    "other systems have crashed, ended, halted, leader, logged and started");
  }
  return *when;
}

std::string read_operating_step(ReadContext& in, const Entry& entry) {
  std::string label = read_label(in, entry.value, entry.key);
  const auto step = algo::find(in.schedule.timeline, label, &Step::label);
  if (step != in.schedule.timeline.end() &&
      !std::holds_alternative<action::Operate>(step->action) &&
      !std::holds_alternative<action::Workload>(step->action)) {
    in.problems.add(entry.value.mark, "step `" + label + "` has no client operations to measure");
  }
  return label;
}

}  // namespace

const Form<Measurement> kMeasurementForm = {
    {"from", "moment",
     "Step label or event at which the interval begins (default: the start of the run)",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.from = read_moment(in, entry);
     }},
    {"to", "moment", "Step label or event at which it ends. Without `count`, measures its length",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.to = read_moment(in, entry);
     }},
    {"count", "when", "Measures how often this event occurs in the interval",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       using What = trigger::When::What;
       out.kind = Measurement::Kind::count;
       out.counted = read_moment(in, entry);
       const What what = out.counted.what;
       if (what == What::started || what == What::committed_index ||
           what == What::committed_count) {
         wrong(in, entry.value, "count", "an event that can repeat, such as { leader: any }");
       }
     }},
    {"metric", "metric", "Measures a metric of each run",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.kind = Measurement::Kind::metric;
       const auto name = read_as<std::string>(in, entry.value, "metric", ParamType::text);
       if (name) out.subject = known_metric(in, entry.value.mark, *name).value_or("");
     }},
    {"latency", "label", "Measures the latency of each answered operation of this step",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.kind = Measurement::Kind::latency;
       out.subject = read_operating_step(in, entry);
     }},
    {"fresh-reads", "label",
     "Measures the share of this step's reads that were answered and not stale",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.kind = Measurement::Kind::fresh_reads;
       out.subject = read_operating_step(in, entry);
     }},
    {"load", "nodes", "Measures each member's replicas at the end, relative to its fair share",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.kind = Measurement::Kind::load;
       (void)read_as<std::string>(in, entry.value, "load", ParamType::choice, {"nodes"});
     }},
    {"per", "positive", "Divides a count by this number, which makes it a share",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       out.per = read_count(in, entry.value, "per", 1'000'000'000);
     }},
    {"above", "quantity", "Measures the share of the values that are above this one"},
    {"predict", "prediction", "Analytic model to show next to the mean",
     [](ReadContext& in, const Entry& entry, Measurement& out) {
       const Choices names(kPredictionNames.begin(), kPredictionNames.end());
       const auto name = read_as<std::string>(in, entry.value, "predict", ParamType::choice, names);
       if (name) out.prediction = static_cast<Prediction>(algo::find(names, *name) - names.begin());
     }},
    {"expect", "targets",
     "Statistics over all trials, such as { mean: 430ms, p99: { at-most: 1s }, within: 3% }, or a "
     "list of such maps"},
};

const Form<Measurements> kPublishedForm = {
    member<&Measurements::source>("source", "text",
                                  "Publication that the expected values come from", kRequired),
    member<&Measurements::fitted>("fitted", "text",
                                  "Parameters that the source leaves open, and their values here"),
};

Measurements read_measurements(ReadContext& in, const Tree& file) {
  Measurements out;
  const Tree* const all = file.find("measure");
  if (const Tree* const published = file.find("published")) {
    if (want_map(in, *published, "published"))
      read_form(in, *published, "`published`", kPublishedForm, out);
    if (all == nullptr) in.problems.add(published->mark, "`published` needs `measure`");
  }
  if (all == nullptr || !want_map(in, *all, "measure")) return out;
  for (const Entry& entry : all->entries) {
    if (want_map(in, entry.value, entry.key)) out.all.push_back(read_measurement(in, entry));
    const Tree* const predict = entry.value.find("predict");
    for (const char* const name : {"cluster", "membership", "network", "raft"}) {
      const Tree* const section = file.find(name);
      if (predict == nullptr || section == nullptr || pick_rounds(*section) == 1) continue;
      in.problems.add(predict->mark, "`predict` needs the same `" + std::string(name) +
                                         "` in every trial, and it has a `pick`");
    }
  }
  check_sites(in);
  return out;
}

}  // namespace rejoin::sim
