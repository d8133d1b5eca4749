// The formats of `rejoin run --out`.
#pragma once

#include <string>
#include <vector>

#include "model/run_events.hpp"
#include "model/run_record.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/runner/run_extension.hpp"

namespace rejoin::app {

// One run, written as soon as it ends so that its history and events need not be kept.
struct SingleRun {
  const Job& job;
  const RunRecord& record;
  const RunEvents& events;        // recorded only for picture_formats()
  std::string command;            // that reproduces it
  std::string setup = {};         // for a page with the simulator in it (play.hpp); else empty
  std::string_view packets = {};  // a pcap file, if one was requested
};

[[nodiscard]] const Formats<FinishedFiles>& summary_formats();
[[nodiscard]] const Formats<SingleRun>& history_formats();
[[nodiscard]] const Formats<SingleRun>& picture_formats();

}  // namespace rejoin::app
