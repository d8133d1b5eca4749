#include "sim/hosting/crash_output.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::sim {

namespace crash_output {
namespace {

constexpr std::size_t kFramesMax = 12;
constexpr std::size_t kLineBytesMax = 4096;
constexpr std::size_t kReportLinesMax = 4096;   // enough for Python's 1,000 frames
constexpr std::size_t kShutdownLinesMax = 200;  // stands in for kShutdownTime if times are unknown
// A program that gives up, as with log.Fatal, has usually said why within this time.
constexpr std::chrono::milliseconds kLastWordsTime{100};
// The lines of one report, and the messages of a shutdown, follow its first line within this time.
constexpr std::chrono::milliseconds kShutdownTime{900};
// A program that runs on for longer than this has survived any error.
constexpr std::chrono::seconds kDyingTime{5};

std::optional<crashes::Report> report_at(crashes::Lines lines) {
  for (const auto parse : {crashes::parse_python, crashes::parse_rust, crashes::parse_cxx,
                           crashes::parse_go, crashes::parse_java_or_node}) {
    if (auto report = parse(lines)) return report;
  }
  return std::nullopt;
}

std::vector<std::string> shown_frames(const std::vector<crashes::Frame>& frames) {
  std::vector<std::string> out;
  auto frame = std::ranges::min_element(frames, {}, &crashes::Frame::origin);
  for (; frame != frames.end() && out.size() < kFramesMax; ++frame) out.push_back(frame->text);
  return out;
}

}  // namespace
}  // namespace crash_output

void CrashOutput::read(std::string_view line, Time at) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (!pending_.empty() && at - pending_.front().at > 2 * crash_output::kDyingTime) {
    algo::erase_if(pending_,
                   [at](const Line& each) { return at - each.at > crash_output::kDyingTime; });
  }
  pending_.push_back({std::string(line.substr(0, crash_output::kLineBytesMax)), at});
  if (!line.empty()) last_ = pending_.back();
  if (pending_.size() == 2 * crash_output::kReportLinesMax) parse(crash_output::kReportLinesMax);
}

void CrashOutput::parse(std::size_t count) {
  std::vector<std::string_view> texts;
  for (const Line& line : pending_) texts.emplace_back(line.text);
  std::size_t first = 0;
  for (std::size_t end = 0; first < count;) {
    const Time at = pending_[first].at;
    while (end < texts.size() && pending_[end].at - at <= crash_output::kShutdownTime) ++end;
    auto next = crash_output::report_at(crashes::Lines(texts).subspan(first, end - first));
    if (!texts[first].empty() && crashes::indent_of(texts[first]) == 0) ++later_lines_;
    first += next ? next->line_count : 1;
    if (!next) continue;
    if (is_superseded_by(*next, at)) {
      report_ = std::move(next);
      reported_at_ = at;
      later_lines_ = 0;
    } else if (next->exit_status != 0) {
      report_->exit_status = next->exit_status;
    }
  }
  pending_.erase(pending_.begin(), pending_.begin() + static_cast<std::ptrdiff_t>(first));
}

bool CrashOutput::is_superseded_by(const crashes::Report& next, Time at) const {
  using crashes::Severity;
  if (!report_ || at - reported_at_ > crash_output::kDyingTime) return true;
  if (report_->spreads && crashes::has(next.error, "PoisonError")) return false;
  if (at - reported_at_ > crash_output::kShutdownTime) {
    const bool is_dying = report_->severity == Severity::fatal || report_->exit_status != 0;
    return next.severity != Severity::logged || !is_dying;
  }
  return next.severity == report_->severity ? !report_->spreads : next.severity > report_->severity;
}

bool CrashOutput::is_reason_for(const Exit& exit) const {
  const Time age = exit.at.value_or(reported_at_) - reported_at_;
  const bool has_only_exited = later_lines_ == 0 && exit.native.empty();
  switch (report_->severity) {
    case crashes::Severity::logged:
      return has_only_exited || (later_lines_ == 0 && age < crash_output::kLastWordsTime);
    case crashes::Severity::uncaught:
      if (has_only_exited || (exit.status != 0 && exit.status == report_->exit_status)) return true;
      if (!exit.native.empty()) return age <= crash_output::kShutdownTime;
      return exit.at ? last_.at - reported_at_ <= crash_output::kShutdownTime
                     : later_lines_ <= crash_output::kShutdownLinesMax;
    case crashes::Severity::fatal:
      return true;
  }
  return false;
}

// The output of a program that logs an error and shuts down can equal that of one which survives
// it and gives up for another reason. So can a slow shutdown of Python, whose status is 1.
bool CrashOutput::may_explain(const Exit& exit) const {
  if (!exit.at || exit.status == 0 || report_->frames.empty()) return false;
  return *exit.at - reported_at_ < crash_output::kLastWordsTime ||
         (report_->severity == crashes::Severity::uncaught && !report_->spreads &&
          exit.status == 1);
}

ProgramCrash CrashOutput::finish(const Exit& exit) {
  parse(pending_.size());
  if (exit.at && *exit.at - reported_at_ > crash_output::kDyingTime) report_.reset();
  ProgramCrash out{.frames = exit.native};
  if (report_ && is_reason_for(exit)) {
    out.error = report_->error;
    if (!report_->frames.empty() &&
        (out.frames.empty() || report_->severity != crashes::Severity::logged))
      out.frames = crash_output::shown_frames(report_->frames);
  } else if (report_ && may_explain(exit)) {
    out = {.error = report_->error,
           .is_error_doubtful = true,
           .last_line = last_.text,
           .frames = crash_output::shown_frames(report_->frames)};
  } else if (exit.at && exit.status != 0 && *exit.at - last_.at < crash_output::kLastWordsTime) {
    out.last_line = last_.text;
  }
  return out;
}

void trim_native_stack(std::vector<std::string>& stack) {
  stack.erase(stack.begin(), std::ranges::min_element(stack, {}, crashes::native_origin));
}

}  // namespace rejoin::sim
