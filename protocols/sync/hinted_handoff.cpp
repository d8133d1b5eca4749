// Hinted handoff: a coordinator keeps what an owner did not take, and gives it to the owner later.
#include <algorithm>

#include "protocols/sync/mechanism.hpp"
#include "protocols/sync/sync_manager.hpp"

namespace rejoin::sync::hinted_handoff {

namespace {

constexpr std::string_view kName = "hinted-handoff";

// The coordinator brings the hints, and HintReplay delivers them.
class HintedHandoff final : public Mechanism {};

constexpr Duration kRetryMin = std::chrono::milliseconds(1);

std::string refuses(const NodeOptions& options, const Params& params) {
  if (params.get<std::int64_t>("cap") < 1) return "cap is a number of hints, 1 or more";
  if (params.get<Duration>("window") <= Duration::zero()) {
    return "window is longer than 0s: else no hint is ever kept";
  }
  if (params.get<Duration>("retry") < kRetryMin) return "retry is 1ms or more";
  if (options.coordinator.sloppy && !params.get<bool>("durable")) {
    return "with coordinator.sloppy a hint counts as a copy, so it has to be durable";
  }
  return {};
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  manager.keep_hints({.window = params.get<Duration>("window"),
                      .cap = static_cast<std::uint64_t>(
                          std::max<std::int64_t>(params.get<std::int64_t>("cap"), 0)),
                      .throttle_bytes_per_s = params.get<Size>("throttle").bytes,
                      .throttle_shared = params.get<bool>("throttle_shared"),
                      .durable = params.get<bool>("durable"),
                      .newest_first = params.get<std::string>("order") == "newest-first",
                      .by_incarnation = params.get<std::string>("keyed_by") == "incarnation",
                      .retry = params.get<Duration>("retry")});
  return std::make_unique<HintedHandoff>();
}

std::vector<ParamSpec> params() {
  return {{.name = "window",
           .type = ParamType::duration,
           .unit = "",
           .fallback = "3h",
           .help = "after an owner has been away this long, nothing more is kept for it, and older "
                   "hints are dropped; longer repairs longer outages and costs disk",
           .choices = {}},
          {.name = "cap",
           .type = ParamType::integer,
           .unit = "hints",
           .fallback = "100000",
           .help = "hints that a node keeps in all; more are dropped and counted",
           .choices = {}},
          {.name = "throttle",
           .type = ParamType::size,
           .unit = "",
           .fallback = "1MiB",
           .help = "how much a node replays in a second; 0B: unlimited",
           .choices = {}},
          {.name = "throttle_shared",
           .type = ParamType::flag,
           .unit = "",
           .fallback = "false",
           .help = "divide the throttle by the number of other members, so that it limits what one "
                   "node receives from all of them",
           .choices = {}},
          {.name = "durable",
           .type = ParamType::flag,
           .unit = "",
           .fallback = "true",
           .help = "hints are in a file of their own; false: in memory, and lost with the process",
           .choices = {}},
          {.name = "order",
           .type = ParamType::choice,
           .unit = "",
           .fallback = "arrival",
           .help = "in which an owner gets them",
           .choices = {"arrival", "newest-first"}},
          {.name = "keyed_by",
           .type = ParamType::choice,
           .unit = "",
           .fallback = "node",
           .help = "node: an owner that was readmitted, or lost its disk, gets what was kept for "
                   "it before; incarnation: that is dropped",
           .choices = {"node", "incarnation"}},
          {.name = "retry",
           .type = ParamType::duration,
           .unit = "",
           .fallback = "10s",
           .help = "time between two attempts to reach an owner that is silent",
           .choices = {}}};
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help =
        "The coordinator keeps writes for owners that are away, and replays them when they return",
    .details =
        "The coordinator keeps a write as a hint when an owner does not acknowledge it within "
        "coordinator.timeout, is known to be silent, or is no member. It sends the hint when it "
        "hears from the owner again. That repairs short outages at the price of what was missed. "
        "It does not repair what no coordinator saw fail: writes from before a coordinator "
        "crashed, writes beyond the window or the cap, writes made while the owner was not in the "
        "map, and what a lost disk held. A node that returns counts as repaired at once. Hints for "
        "a former owner go to the owners of today, and are kept until it owns the key again. "
        "Without versions a late hint replaces newer data; where tombstones are forgotten, it "
        "brings deleted keys back. So the mechanism promises nothing by itself, although replicas "
        "converge after outages shorter than the window when none of this happens. (Cassandra: 3 "
        "h, 1 MiB/s shared, a round every 10 s; Dynamo, section 4.6.)",
    .params = params(),
    .promises = {},
    .refuses = &refuses,
    .make = &make,
    .exclusive = false,
});

}  // namespace

}  // namespace rejoin::sync::hinted_handoff
