// Runs an operator's command on hosts, one after the other. The step completes when it has.
#include <memory>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/text/pattern.hpp"
#include "sim/faults/operating.hpp"

namespace rejoin::sim::faults::run {
namespace {

constexpr Duration kRetryAfter = 1s;

struct Job {
  Kernel& kernel;
  Agenda& agenda;
  Params params;
  std::vector<Address> left;  // last first
  std::int64_t failures = 0;  // on the last of them
  std::uint64_t successes = 0;
  bool has_waited = false;
  decltype(FaultSite::resolve) resolve{};  // set if each attempt looks for the leader
};

// `to succeed, but ...`. Empty if the outcome is the expected one.
std::string unmet(const Params& params, const Errand& errand, bool has_ended) {
  const auto& expect = params.get<std::string>("expect");
  const std::string& pattern = errand.pattern;
  if (expect == "any" && pattern.empty()) return {};
  const std::string wanted = expect == "failure" ? "to fail, but " : "to succeed, but ";
  if (!has_ended) return wanted + errand.failure;
  if (expect == "ok" && !errand.failure.empty()) return wanted + "it ended with " + errand.failure;
  if (expect == "failure" && errand.failure.empty()) return wanted + "it succeeded";
  // A command that never started, or died with its node, has not declined anything.
  if (expect == "failure" && !errand.exit_status) {
    return "to exit with an error, but it ended with " + errand.failure;
  }
  if (has_pattern(errand.output, pattern)) return {};
  return "to print `" + pattern + "`, but it did not" +
         (errand.output.empty() ? " print anything" : "");
}

void attempt(const std::shared_ptr<Job>& job);

void conclude(const std::shared_ptr<Job>& job, const Errand& errand, bool has_ended) {
  const Params& params = job->params;
  // Even `expect: any` needs a leader to run on.
  const std::string why =
      job->left.back().is_none() ? "to run, but no node leads" : unmet(params, errand, has_ended);
  if (why.empty()) {
    job->left.pop_back();
    job->failures = 0;
    ++job->successes;
    return job->left.empty() ? job->agenda.release_step({}) : attempt(job);
  }
  if (++job->failures <= params.get<std::int64_t>("retries")) {
    return job->agenda.after(kRetryAfter, [job] { attempt(job); });
  }
  const Address host = job->left.back();
  job->agenda.release_step('`' + errand.command + "` on " +
                           (host.is_none() ? "the leader" : to_name(host)) + ' ' + why +
                           (errand.output.empty() ? "" : "; its output:\n" + errand.last_lines()));
}

void attempt(const std::shared_ptr<Job>& job) {
  if (job->resolve) {
    job->left = job->resolve(job->params.get<Selectors>("on"));
    job->left.resize(1);
  }
  const Address host = job->left.back();
  const auto errand = std::make_shared<Errand>();
  errand->command = job->params.get<std::string>("command");
  errand->pattern = job->params.get<std::string>("output");
  if (errand->pattern == "anything") errand->pattern.clear();
  Operable* const machine = host.is_none() ? nullptr : job->kernel.operable(host);
  if (machine == nullptr && !std::exchange(job->has_waited, true)) {
    // The previous step may have restarted it in this very instant.
    return job->agenda.after(1ms, [job] { attempt(job); });
  }
  if (machine == nullptr) {
    errand->failure = "the node is down";
    return conclude(job, *errand, false);
  }
  machine->run(errand);
  const Duration timeout = job->params.get<Duration>("timeout");
  await(
      job->kernel, job->agenda, timeout, [errand] { return errand->is_over; },
      [job, host, errand, timeout](bool has_ended) {
        Errand outcome = *errand;
        if (!has_ended) {
          if (Operable* const still = job->kernel.operable(host)) still->abort(errand);
          outcome.failure = "it did not end within " + to_text(timeout);
        }
        conclude(job, outcome, has_ended);
      });
}

Injection inject(FaultSite& site) {
  std::vector<Address> hosts = site.hosts.at("on");
  if (hosts.size() > 1) {
    algo::erase_if(hosts, [&site](Address host) { return site.kernel.is_spare(host); });
  }
  const auto& on = site.params.get<Selectors>("on");
  const bool follows_leader = on.size() == 1 && on.front().kind == Selector::Kind::leader &&
                              site.params.get<std::int64_t>("retries") > 0;
  if (follows_leader) hosts.resize(1);
  if (hosts.empty()) return {};
  site.agenda.hold_step();
  const auto job = std::make_shared<Job>(Job{.kernel = site.kernel,
                                             .agenda = site.agenda,
                                             .params = site.params,
                                             .left = {hosts.rbegin(), hosts.rend()}});
  if (follows_leader) job->resolve = site.resolve;
  attempt(job);
  return {.touched = hosts.size(), .did = [job] { return job->successes; }};
}

std::optional<ValueProblem> problem(const Params& params, const Schedule& schedule) {
  if (params.get<Duration>("timeout") <= 0ns) {
    return ValueProblem("`timeout` must be above zero", "timeout");
  }
  return operating_problem(params, schedule, "on", "command");
}

std::string says(const Params& params) {
  return says_hosts(params, "on") + verb(params, "on", " runs `", " run `") +
         params.get<std::string>("command") + '`';
}

[[maybe_unused]] const bool registered = Faults::add(
    {.name = "run",
     .help = "run a command on nodes or clients of real programs, one by one, and wait for it",
     .kind = FaultClass::operation,
     .params = {param_spec("command", ParamType::text, "",
                           "the command, with placeholders and without a shell; the other "
                           "parameters may stand beside `run` in the step"),
                param_spec(
                    "on", ParamType::hosts, "node-1",
                    "the nodes, or clients such as client-1, whose machines a nemesis then spares"),
                param_spec("expect", ParamType::choice, "ok", "its exit status: 0, not 0, or any",
                           {"ok", "failure", "any"}),
                param_spec("output", ParamType::text, "anything",
                           "a pattern that its output must contain: `*` is any text, and `|` "
                           "separates alternatives"),
                param_spec("retries", ParamType::integer, "0",
                           "further attempts, a second apart, until the result is as expected"),
                param_spec("timeout", ParamType::duration, "30s",
                           "an attempt is killed after this long")},
     .of_nodes = true,
     .does = "command completed",
     .problem = problem,
     .inject = inject,
     .says = says,
     .nemesis = {.exempt = "only the scenario knows what to run"},
     .traits = {.command = "command"},
     .example = "cluster:\n"
                "  system:\n"
                "    program: ./server --listen {address}:8080\n"
                "    read: GET :8080/{key}\n"
                "    write: PUT :8080/{key} {value}\n"
                "timeline:\n"
                "  - { run: ./admin compact, on: node-2, retries: 3 }"});

}  // namespace
}  // namespace rejoin::sim::faults::run
