// `system: { program: "./server --listen {address}:8080" }`: unmodified servers on the nodes, which
// clients reach as the scenario says. See programs.md and clients.md in sim/manual/reference.
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/input_error.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/transactions.hpp"
#include "sim/servers/clients/caller.hpp"
#include "sim/servers/clients/client_files.hpp"
#include "sim/servers/clients/client_program.hpp"
#include "sim/servers/clients/driver_machine.hpp"
#include "sim/servers/clients/requests/dollars.hpp"
#include "sim/servers/clients/requests/scenario_forms.hpp"
#include "sim/servers/clients/wire/proto_types.hpp"
#include "sim/servers/host/container/node_options.hpp"
#include "sim/servers/host/container/variables.hpp"
#include "sim/servers/host/guest_node.hpp"
#include "sim/servers/host/supervisor/claim_watch.hpp"
#include "sim/servers/host/supervisor/config_files.hpp"
#include "sim/servers/host/supervisor/leader_watch.hpp"
#include "sim/servers/linux/debug/packets.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real::program {

namespace {

constexpr Duration kAskReadyEvery = 100ms;
constexpr Duration kAnswerWithin = 5s;  // for a probe

const std::vector<std::string_view> kCommandParams = {"command", "first", "others", "client"};

// All that a node may start, so that the programs can be made visible to it.
std::vector<std::string> commands_of(Machine& machine, const SystemOptions& options) {
  const Schedule& schedule = *dynamic_cast<SimulatedMachine&>(machine).cluster().schedule;
  const Deployment& deployment = options.deployment;
  std::vector<std::string> out;
  if (is_client_machine(machine.node())) {
    out = {deployment.driver};
    if (!runs_commands(schedule, ClientId(machine.node().value - kFirstClientAddress))) return out;
  } else {
    out = {text_param(options, "command"), text_param(options, "client"),
           deployment.container.healthy};
    for (const RequestSpec* const spec : requests_of(options))
      out.push_back(marked_command(spec->command, options));
    for (const auto& [name, command] : deployment.processes) out.push_back(command);
    out.insert(out.end(), deployment.first_start.begin(), deployment.first_start.end());
  }
  std::vector<action::Inject> steps = schedule.cluster.setup;
  for (const Step& step : schedule.timeline) {
    if (const auto* const inject = std::get_if<action::Inject>(&step.action))
      steps.push_back(*inject);
  }
  for (const action::Inject& step : steps) {
    for (const char* const param : {"command", "program"}) {
      if (step.params.has(param)) out.push_back(to_text(step.params.all().at(param)));
    }
  }
  return out;
}

class ProgramNode final : public GuestNode {
 public:
  ProgramNode(Machine& machine, const SystemOptions& options)
      : GuestNode(machine, options, commands_of(machine, options)),
        tried_(text_param(options, "tried")),
        requests_(
            ScenarioForms::of(options, machine.node()).value()),  // problem() has accepted them
        supervisor_(
            *this, [this] { return readiness(); },
            [this](const auto& errand) { send_leave(errand); }),
        caller_(*this, network(), supervisor_),
        leader_watch_(*this, supervisor_, caller_, requests_.leader.get()),
        claim_watch_(*this, [this](const auto& done) { probe_claim(done); }) {}
  ~ProgramNode() override { end_programs(); }
  ProgramNode(const ProgramNode&) = delete;
  ProgramNode& operator=(const ProgramNode&) = delete;

  [[nodiscard]] Operable* operable() override { return &supervisor_; }
  [[nodiscard]] bool is_starting() const override { return !is_ready(); }
  [[nodiscard]] bool is_out_of_service() const override {
    if (has_programs()) return !is_ready() || supervisor_.is_interfered_with();
    return requests_.ready_port != 0 || requests_.ready ||
           !options().deployment.first_start.empty();
  }
  void on_exit(const GuestProcess& process, int status) override {
    if (!supervisor_.on_exit(process, status)) GuestNode::on_exit(process, status);
  }
  void on_writer(const GuestProcess& process) override {
    GuestNode::on_writer(process);
    writer_group_ = process.group;
  }

 private:
  void launch() override {
    supervisor_.launch([this](bool is_revival) { is_revival ? on_revived() : on_launched(); });
  }
  void on_launched() {
    const std::string client = text_param(options(), "client");
    if (!client.empty()) {
      client_ =
          std::make_unique<ClientProgram>([this](const Diagnosis& what) { on_failure(what); },
                                          [this](std::string_view line) { log_output(line); });
      const std::string problem = client_->start(os(), command_of(client));
      if (!problem.empty()) return on_failure({"not-started", "the client program: " + problem});
    }
    leader_watch_.start();
    await_ready();
  }
  void on_revived() {
    if (!options().sharding.repaired.empty())
      machine().log_line({"rejoin: a process has restarted", logged::ProcessRevived{}});
    await_ready();
  }
  void await_ready() {
    has_listened_ = is_asking_ = is_ready_ = false;
    is_launched_ = true;
    launched_ = now();
    last_probe_ = {};
    note_start();
    ask_ready();
    if (options().sharding.repaired.is_ready || requests_.repaired) claim_watch_.start();
  }
  void forget_programs() override {
    client_.reset();
    supervisor_.forget();
    claim_watch_.forget();
    is_launched_ = false;
    has_listened_ = is_asking_ = is_ready_ = false;
  }
  void on_own_timer() override { ask_ready(); }
  [[nodiscard]] bool is_ready() const override {
    return is_ready_ || (!requests_.ready && is_listening());
  }
  [[nodiscard]] bool is_listening() const { return is_launched_ && is_open(requests_.ready_port); }
  [[nodiscard]] Operable::Stage readiness() const {
    using Stage = Operable::Stage;
    return is_ready_ ? Stage::ready : has_listened_ ? Stage::listening : Stage::starting;
  }
  void describe_readiness(MachinePicture& picture) const override {
    if (is_launched_ && !has_listened_ && !is_listening())
      picture.unopened_port = requests_.ready_port;
    picture.probe = last_probe_.says;
    picture.is_probe_answered = last_probe_.is_answered;
  }
  void probe_claim(const std::function<void(bool)>& done) {
    const bool is_readiness = options().sharding.repaired.is_ready;
    if (is_readiness && (is_ready() || !requests_.ready)) return done(is_ready());
    caller_.probe(is_readiness ? *requests_.ready : *requests_.repaired, kAnswerWithin,
                  [this, is_readiness, done](const Caller::Probed& result) {
                    if (is_readiness) last_probe_ = result;
                    is_ready_ =
                        is_ready_ || (is_readiness && result.has_succeeded && has_programs());
                    done(result.has_succeeded);
                  });
  }
  void send_leave(const std::shared_ptr<Errand>& errand) {
    caller_.probe(*requests_.leave, 0ns, [errand](const Caller::Probed& result) {
      if (!result.has_succeeded) errand->failure = '`' + result.why + '`';
      if (!errand->command.empty()) errand->output = result.text;
      errand->is_over = true;
    });
  }
  void ask(const SystemRequest& request) override {
    if (request.asks_for_owners)
      return caller_.ask_for_owners(*requests_.owners, requests_.owners_pointer, request);
    if (request.direct && requests_.own_copy)
      return caller_.ask({invocation_of(*requests_.own_copy, request)}, request);
    if (request.kind == OperationKind::transaction) {
      const std::vector<Invocation> invocations = requests_.functions.invocations_of(request);
      if (!invocations.empty()) return caller_.ask(invocations, request);
      // model_problem has seen only a sample of the operations.
      if (text_param(options(), "client").empty()) {
        throw InputError("`cluster.system.functions` has no request for " + request.value +
                         " of the model " + hosting::model_of(request));
      }
    }
    const auto form = requests_.plain.find(request.kind);
    if (form != requests_.plain.end()) {
      caller_.ask({invocation_of(*form->second, request)}, request);
    } else if (client_) {
      client_->ask(request, [this, request](const SystemAnswer& answer) {
        machine().answer(request, answer);
      });
    }
  }

  void hear(std::string_view line) override {
    leader_watch_.hear(line, writer_group_);
    compare_version(line);
    claim_watch_.on_line();
  }

  // `Version: 2.9.10` is compared with the first line that names a version in these words.
  void compare_version(std::string_view line) {
    constexpr std::string_view kNumber = "0123456789.";
    if (tried_.empty()) return;
    const std::size_t number = tried_.find_last_not_of(kNumber) + 1;
    const std::size_t at = line.find(tried_.substr(0, number));
    if (at == std::string_view::npos) return;
    std::string_view found = line.substr(at + number);
    found = found.substr(0, found.find_first_not_of(kNumber));
    const std::string tried = std::exchange(tried_, {}).substr(number);
    if (found == tried) return;
    machine().log_warning(
        {"other-version",
         fmt::format("the program is of version {}, and what the scenario says was seen with {}",
                     found, tried),
         {{"found", std::string(found)}, {"tried", tried}}});
  }

  // The last probe may be 100 ms old, so a request gets one of its own.
  void refuse(const SystemRequest& request) override {
    constexpr Duration kProbeWaitMax = 10ms;
    // A command takes too long for that.
    if (requests_.ready && requests_.ready->protocol() == Protocol::command)
      return caller_.refuse(request, "`ready` has not succeeded yet" + last_refusal_);
    if (!is_listening()) {
      return caller_.refuse(request, "nobody listens on port " +
                                         std::to_string(requests_.ready_port) + "; open are " +
                                         network().tcp().open_ports());
    }
    const auto why = std::make_shared<std::string>("`ready` has not been answered yet");
    const auto decide = [this, request, why, is_decided = std::make_shared<bool>()] {
      if (std::exchange(*is_decided, true)) return;
      is_ready_ ? ask(request) : caller_.refuse(request, *why);
    };
    after(kProbeWaitMax, decide);
    caller_.probe(*requests_.ready, kAnswerWithin,
                  [this, why, decide](const Caller::Probed& result) {
                    *why = "`ready` failed: " + result.why;
                    if (!has_programs()) return;
                    is_ready_ = is_ready_ || result.has_succeeded;
                    after(0ns, decide);
                  });
  }

  [[nodiscard]] bool is_open(std::uint16_t port) const {
    return network().tcp().entrance(port).has_value();
  }

  // Again and again, until the program is as the scenario says.
  void ask_ready() {
    if (is_ready_) return;
    const std::uint16_t port = requests_.ready_port;
    has_listened_ = has_listened_ || port == 0 || is_open(port);
    if (requests_.ready) {
      // Otherwise the watch for the claim sends the same request.
      if (!options().sharding.repaired.is_ready) ask_for_ready();
    } else {
      is_ready_ = port == 0 || is_open(port);
    }
    if (is_ready_) return;
    const Duration within = options().params.get<Duration>("listens_within");
    if (supervisor_.is_interfered_with()) launched_ = now();
    if (!has_listened_ && now() - launched_ > within.count()) {
      return on_failure({"not-listening",
                         "nobody listens on port " + std::to_string(port) + " after " +
                             rejoin::to_text(within) + " (`listens-within`); open are " +
                             network().tcp().open_ports(),
                         {{"port", std::to_string(port)}}});
    }
    arm_own(kAskReadyEvery);
  }

  void ask_for_ready() {
    if (is_asking_ && now() - asked_ < kAnswerWithin.count()) return;
    asked_ = now();
    is_asking_ = true;
    caller_.probe(*requests_.ready, kAnswerWithin, [this](const Caller::Probed& result) {
      is_asking_ = false;
      last_probe_ = result;
      is_ready_ = is_ready_ || result.has_succeeded;
      last_refusal_ = result.has_succeeded ? "" : ": " + result.why;
    });
  }

  std::string last_refusal_;   // of `ready`, after a colon
  Caller::Probed last_probe_;  // of `ready`
  std::string tried_;          // the version; empty: it has been compared, or need not be
  ScenarioForms requests_;
  Supervisor supervisor_;
  Caller caller_;
  LeaderWatch leader_watch_;
  ClaimWatch claim_watch_;
  std::unique_ptr<ClientProgram> client_;
  int writer_group_ = 0;  // the process group that wrote the last output
  Nanoseconds launched_ = 0;
  bool is_launched_ = false;
  bool has_listened_ = false;
  bool is_asking_ = false;
  Nanoseconds asked_ = 0;
  bool is_ready_ = false;
};

// `etcd, of Debian's package etcd-server`: the program, and words for whoever lacks it.
std::string problem_of_needs(const SystemOptions& options) {
  const std::string needs = text_param(options, "needs");
  const std::string name = needs.substr(0, needs.find(','));
  if (name.empty()) return {};
  const bool is_path = name.find('/') != std::string::npos;
  const std::string path = name.front() == '/' ? host_path_of(name, options)
                                               : text_param(options, "folder") + '/' + name;
  if (is_path ? ::access(path.c_str(), F_OK) == 0 : !folder_of_program(name, options).empty()) {
    return {};
  }
  return (is_path ? "there is no `" : "there is no program `") + name + "`" +
         (name.size() == needs.size() ? "" : "; the scenario needs " + needs);
}

// `first-start` may install the other programs, so they are looked for only without it.
std::string problem_of_deployment(const SystemOptions& options) {
  const Deployment& deployment = options.deployment;
  TreeMap<std::string, std::string> commands = {{"client", text_param(options, "client")},
                                                {"driver", deployment.driver}};
  if (deployment.first_start.empty()) {
    commands.insert(deployment.processes.begin(), deployment.processes.end());
    commands.emplace("healthy", deployment.container.healthy);
  } else {
    commands.emplace("first-start", deployment.first_start.front());
  }
  for (const auto& [name, command] : commands) {
    const std::string wrong =
        problem_of_executable(name == "driver" ? options_of_driver(options) : options, command);
    if (wrong.empty()) continue;
    return fmt::format("for `{}`, {}{}", name, wrong,
                       name == "healthy" ? ". Install it, or remove the health check" : "");
  }
  for (const std::string_view name : {"first", "others"}) {
    if (text_param(options, name).empty() || !text_param(options, "command").empty()) continue;
    return fmt::format("`{}` adds arguments to `program`, and there are only `processes`", name);
  }
  if (deployment.driver.empty()) return {};
  if (!text_param(options, "client").empty())
    return "`client` would have no effect, because the `driver` gets all operations without a "
           "request";
  const auto gets = [&options](OperationKind kind) { return driver_gets(options, kind); };
  if (algo::none_of(std::array{OperationKind::read, OperationKind::write, OperationKind::remove,
                               OperationKind::transaction},
                    gets))
    return "`driver` would have no effect, because every operation has a request";
  return {};
}

// Checks the programs and files that the requests need.
std::string problem_of_requests(const SystemOptions& options, const ScenarioForms& forms,
                                NodeId node) {
  for (const RequestForm* const form : forms.all()) {
    if (!options.deployment.first_start.empty()) break;
    const std::string wrong = problem_of_executable(options, form->command());
    if (!wrong.empty()) return fmt::format("for `{}`, {}", form->name(), wrong);
  }
  if (options.requests.tls && algo::any_of(forms.all(), &RequestForm::uses_tls)) {
    if (const auto context = load_tls(options, node); !context) return context.error();
  }
  if (options.requests.proto.empty()) return {};
  const auto types = load_proto(options);
  if (!types) return types.error();
  for (const RequestForm* const form : forms.all()) {
    if (const std::string wrong = form->misfit(**types); !wrong.empty())
      return '`' + form->name() + "` does not fit `proto`: " + wrong;
  }
  return {};
}

bool has_client_program(const SystemOptions& options) {
  return !text_param(options, "client").empty() || !options.deployment.driver.empty();
}

std::string problem_of_node(const SystemOptions& options, NodeId node) {
  if (std::string needed = problem_of_needs(options); !needed.empty()) return needed;
  std::string wrong = problem_of_machine(options, kCommandParams);
  if (wrong.empty()) wrong = problem_of_deployment(options);
  if (!wrong.empty()) return wrong;
  const auto requests = ScenarioForms::of(options);
  if (!requests) return requests.error();
  if (wrong = problem_of_requests(options, *requests, node); !wrong.empty()) return wrong;
  const auto dollars = check_dollars(options);
  return dollars ? "" : dollars.error();
}

std::string problem(const SystemOptions& role) {
  for (const NodeId node : distinct_nodes(role)) {
    const auto options = options_on(role, node);
    const std::string wrong = options ? problem_of_node(*options, node) : options.error();
    if (wrong.empty()) continue;
    return role.deployment.per_node.empty() ? wrong : "on " + to_name(node) + ", " + wrong;
  }
  return {};
}

tl::expected<ScenarioForms, std::string> forms_of(const SystemOptions& role) {
  return typical_requests(role).and_then([](const auto& own) { return ScenarioForms::of(own); });
}

std::unique_ptr<Replica> make(Machine& machine, const SystemOptions& role) {
  if (is_client_machine(machine.node()))
    return make_driver_machine(machine, role, commands_of(machine, role));
  auto options = options_on(role, machine.node());
  if (!options) throw InputError(options.error());  // Its image has gone since problem() saw it.
  return std::make_unique<ProgramNode>(machine, *options);
}

std::vector<std::string> doubts(const SystemOptions& options) {
  const auto requests = forms_of(options);
  if (!requests) return {};
  std::vector<std::string> out;
  if (std::string note = check_dollars(options).value_or(""); !note.empty())
    out.push_back(std::move(note));
  const auto takes_value = [](const RequestForm* form) {
    return form->rules.output_field == "value";
  };
  if (!text_param(options, "value").empty() && algo::none_of(requests->all(), takes_value)) {
    out.emplace_back(requests->own_copy ? "`value` has no effect, because each read has an `output`"
                                        : "`value` has no effect without `read`");
  }
  const std::vector<NodeId> nodes = {NodeId(1)};
  for (const char* const name : {"command", "first", "others", "client", "environment"}) {
    const std::string text = text_param(options, name);
    const auto strict = command_words(text, {nodes.front(), nodes, options, /*is_strict=*/true});
    if (strict == command_words(text, {nodes.front(), nodes, options})) continue;
    out.push_back(fmt::format("`{}` is not filled in completely: {}", name,
                              strict ? "write {address}:80 for {address:80}, and use a setting "
                                       "with placeholders as a whole word"
                                     : strict.error()));
  }
  return out;
}

// What a scenario has to say before clients can do this.
std::string lacks(const SystemOptions& options, OperationKind kind) {
  if (has_client_program(options)) return {};
  const std::string name = request_name(kind);
  if (name.empty() || !request_for(options, kind).empty()) return {};
  return '`' + name + "`, how clients ask for it: " + name +
         (kind == OperationKind::write ? ": \"PUT :8080/{key} {value}\"" : ": \"GET :8080/{key}\"");
}

Capabilities capabilities(const SystemOptions& options) {
  const Requests& requests = options.requests;
  // A client program is told which reads are direct.
  const bool has_client = options.params.has("client") && has_client_program(options);
  return {.shows_readiness = has_client || !requests.ready.empty() || !requests.read.empty() ||
                             !requests.write.empty() || !requests.remove.empty() ||
                             !requests.functions.empty(),
          .is_checked_by_reads = has_client || !requests.read.empty(),
          .reads_own_copy = !requests.direct_read.empty() || (has_client && requests.read.empty())};
}

std::string model_problem(const SystemOptions& options, std::string_view model,
                          const Params& params) {
  const auto requests = forms_of(options);
  const history::Workload* const workload = history::Workloads::find(model);
  if (!requests || workload == nullptr) return {};  // reported elsewhere
  return requests->functions.problem(
      *workload, params,
      !text_param(options, "client").empty() || driver_gets(options, OperationKind::transaction));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = {
      {.name = "command",
       .type = ParamType::text,
       .unit = "",
       .fallback = "",
       .help =
           "command that starts the server: ./server --listen {address}:8080 --peers {others:8080}",
       .choices = {}},
      optional_text("first", "additional arguments for node-1, or the first node of the role"),
      optional_text("others", "additional arguments for the other nodes"),
      {.name = "listens_within",
       .type = ParamType::duration,
       .unit = "",
       .fallback = "30s",
       .help = "time within which a started program must open its port",
       .choices = {}},
      optional_text("client",
                    "your own client program on each node, for the operations without a request"),
      optional_text("needs",
                    "the software that must be installed: etcd, of Debian's package etcd-server"),
      optional_text("tried", "the tested version, as the program prints it: Version: 2.9.10"),
      param_spec("localhost", ParamType::choice, "auto",
                 "with `shared`, a loopback port leads to the node that listens on it; `auto` "
                 "means that if the nodes get their requests on different ports",
                 {"auto", "shared", "own"}),
      {.name = "retries",
       .type = ParamType::flag,
       .unit = "",
       .fallback = "false",
       .help = "clients retry, because the server applies a repeated write only once",
       .choices = {}}};
  for (ParamSpec& each : request_params()) out.push_back(std::move(each));
  for (ParamSpec& each : machine_params()) out.push_back(std::move(each));
  return out;
}

TreeMap<std::string, std::string> read_protos(const std::vector<std::string>& paths) {
  const auto types = wire::ProtoTypes::from_files(paths);
  if (!types) return {};  // Reading the scenario reports that.
  const auto sources = (*types)->sources();
  return {sources.begin(), sources.end()};
}

[[maybe_unused]] const bool registered = Systems::add(
    {.name = kProgramSystem,
     .help = "an unmodified server with sockets, threads and files, in virtual time",
     .params = params(),
     .operations = {OperationKind::remove, OperationKind::transaction},
     .takes_settings = true,
     .is_outside = true,
     .is_program = true,
     .problem = problem,
     .lacks = lacks,
     .make = make,
     .doubts = doubts,
     .model_problem = model_problem,
     .templates =
         [](const SystemOptions& options) { return templates_of(options, kCommandParams); },
     .has_tcp = true,
     .describe_message = describe_packet,
     .capabilities = capabilities,
     .inspect_packet = inspect_packet,
     .host_warning = processor_warning,
     .read_protos = read_protos},
    Rank::core);

}  // namespace

}  // namespace rejoin::sim::real::program
