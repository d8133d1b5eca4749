#include "sim/app/outputs/run_formats.hpp"

#include "model/listing.hpp"
#include "reports/export/history.hpp"
#include "reports/export/pictures.hpp"
#include "reports/export/tables.hpp"
#include "reports/html/html.hpp"
#include "reports/html/run_page.hpp"
#include "reports/run/report.hpp"
#include "sim/app/outputs/run_sarif.hpp"
#include "sim/history/formats/export.hpp"
#include "sim/invariants/workload_checker.hpp"

namespace rejoin::app {

namespace {

reports::CheckerParams checker_params_of(const SingleRun& run) {
  reports::CheckerParams out;
  for (const sim::WorkloadUse& use : sim::workloads_of(run.job.schedule(run.record.seed))) {
    out.emplace(use.workload->name,
                sim::history::formats::exported_params(*use.workload, use.params));
  }
  return out;
}

std::string page_of_run(const SingleRun& run) {
  const std::string title = run.record.scenario + ", seed " + std::to_string(run.record.seed);
  const std::string data = reports::run_page_json(
      run.record, run.events, {.version = std::string(kVersion), .command = run.command});
  return run.setup.empty() ? reports::html_page(title, data)
                           : reports::live_page(title, run.setup, data);
}

RunRecord exported_record(const SingleRun& run) {
  return reports::with_preloaded_writes(run.record, run.job.schedule(run.record.seed).preload);
}

}  // namespace

const Formats<FinishedFiles>& summary_formats() {
  static const Formats<FinishedFiles> rows = {
      {{"text", "report.txt", "The full report"},
       [](auto& all) { return join(all, "\n", &Finished::text); }},
      {{"json", "report.json", "The same as --format json"}, json_of},
      {{"csv", "metrics.csv", "Metrics, one row for each run"},
       [](auto& all) { return reports::metrics_csv(records_of(all)); }},
      {{"csv", "steps.csv", "Steps"}, [](auto& all) { return reports::steps_csv(all[0].trials); }},
      {{"csv", "reads.csv", "Reads"}, [](auto& all) { return reports::reads_csv(all[0].trials); }},
      {{"csv", "measurements.csv", "Measurements"},
       [](auto& all) { return reports::measurements_csv(all[0].trials); }},
      {{"markdown", "report.md", "Tables for a pull request"},
       [](auto& all) { return reports::markdown_report(records_of(all)); }},
      {{"sarif", "report.sarif", "Failures, for code scanning"}, run_sarif}};
  return rows;
}

const Formats<SingleRun>& history_formats() {
  using reports::EdnTerms;
  static const Formats<SingleRun> rows = {
      {{"schedule", "schedule.yaml", "The run as a scenario file with all picks resolved"},
       [](auto& run) { return sim::to_yaml(run.job.schedule(run.record.seed)); }},
      {{"edn", "history.edn", "The client history, for Knossos"},
       [](auto& run) {
         return reports::history_edn(exported_record(run), EdnTerms::registers,
                                     checker_params_of(run));
       }},
      {{"edn-elle", "history-elle.edn", "The client history, for Elle"},
       [](auto& run) {
         return reports::history_edn(exported_record(run), EdnTerms::transactions,
                                     checker_params_of(run));
       }},
      {{"edn-all", "history-all.edn", "The client history with every kind of operation"},
       [](auto& run) {
         return reports::history_edn(exported_record(run), EdnTerms::all, checker_params_of(run));
       }},
      {{"jsonl", "history.jsonl", "The client history, one operation on each line"},
       [](auto& run) {
         return reports::history_jsonl(exported_record(run), checker_params_of(run));
       }},
      {{"pcap", "packets.pcap", "The packets of unmodified programs, for Wireshark", true},
       [](auto& run) { return std::string(run.packets); }}};
  return rows;
}

const Formats<SingleRun>& picture_formats() {
  static const Formats<SingleRun> rows = {
      {{"html", "page.html", "A self-contained page"}, page_of_run},
      {{"perfetto", "trace.json", "A trace for ui.perfetto.dev"},
       [](auto& run) { return reports::perfetto_json(run.record, run.events); }},
      {{"shiviz", "shiviz.log", "A log with vector clocks, for ShiViz"},
       [](auto& run) { return reports::shiviz_log(run.record, run.events); }},
      {{"mermaid", "causes.mmd", "A sequence diagram of the first violation"},
       [](auto& run) { return reports::mermaid_diagram(run.record, run.events); }},
      {{"svg", "staleness.svg", "The staleness of each node over time"},
       [](auto& run) { return reports::staleness_svg(run.record, run.events); }}};
  return rows;
}

}  // namespace rejoin::app
