// `system: { handler: "python3 node.py" }`: a replica in any language. Each event is a line of JSON
// on its standard input, and its answer, all that it does then, a line on its standard output: so
// nothing depends on real time. Its manual is sim/manual/reference/handler.md.
#include <string>
#include <utility>

#include "model/listing.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/handler/json_actions.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/params.hpp"
#include "sim/hosting/transactions.hpp"

namespace rejoin::sim::hosting::handler {

namespace {

// The members of the start event that say who has which role. Empty without roles.
std::string roles_json(const SystemOptions& options) {
  if (options.role.empty()) return {};
  const auto number = [](NodeId node) { return std::to_string(node.value); };
  return ",\"role\":" + json_text(options.role) + ",\"roles\":{" +
         join(options.roles, ",",
              [&number](const auto& role) {
                return json_text(role.first) + ":[" + join(role.second, ",", number) + "]";
              }) +
         "}";
}

class Handler final : public Replica {
 public:
  Handler(Machine& machine, const SystemOptions& options)
      : machine_(machine),
        settings_(options.settings),
        roles_(roles_json(options)),
        program_(take_program(ProgramOptions::from(options.params))) {}
  ~Handler() override {
    if (is_reusable_ && program_) keep_program(std::move(program_));
  }
  Handler(const Handler&) = delete;
  Handler& operator=(const Handler&) = delete;

  void start() override {
    const std::string nodes =
        join(machine_.nodes(), ",", [](NodeId node) { return std::to_string(node.value); });
    const std::string settings = join(settings_, ",", [](const auto& each) {
      return json_text(each.first) + ":" + json_scalar(each.second);
    });
    tell("start", ",\"node\":" + std::to_string(machine_.node().value) + ",\"nodes\":[" + nodes +
                      "],\"settings\":{" + settings + "}" + roles_);
  }
  void on_message(NodeId from, std::string_view kind, std::string_view body) override {
    tell("message", ",\"from\":" + std::to_string(from.value) + ",\"kind\":" + json_text(kind) +
                        ",\"body\":" + std::string(body));
  }
  void on_request(const SystemRequest& request) override {
    tell("request", ",\"ticket\":" + json_text(ticket_of(request)) +
                        ",\"id\":" + json_text(to_name(request.id)) + json_members_of(request) +
                        ",\"direct\":" + (request.direct ? "true" : "false"));
  }
  void on_timer(std::uint64_t timer) override {
    tell("timer", ",\"name\":" + names_.name_of(timer));
  }
  void on_io(std::uint64_t token, IoStatus status, ByteView data) override {
    tell("io", io_members(names_.name_of(token), status, data));
  }

 private:
  void tell(std::string_view type, const std::string& more) {
    const auto answer = program_->ask(
        event_line(type, {machine_.now(), machine_.wall_now(), machine_.random(type)}, more));
    if (!answer) return fail(answer.error(), type);
    const auto done = act(*answer, machine_, names_);
    if (!done) return fail(done.error(), type);
    if (done->failure)
      return machine_.fail_with(program_->with_evidence(program_failure({.says = *done->failure})));
    is_reusable_ = is_reusable_ || done->is_reusable;
  }

  void fail(Diagnosis what, std::string_view type) {
    is_reusable_ = false;
    what.says += " (told of a " + std::string(type) + ")";
    fact::ProgramFailed failure = program_->with_evidence(program_failure(what));
    failure.crash = program_->crash();
    machine_.fail_with(failure);
  }

  Machine& machine_;
  const TreeMap<std::string, std::string> settings_;
  const std::string roles_;
  std::unique_ptr<Program> program_;
  JsonNames names_;
  bool is_reusable_ = false;
};

std::string problem(const SystemOptions& options) {
  const auto& folder = options.params.get<std::string>("folder");
  std::string wrong = problem_of_folder(folder);
  return wrong.empty() ? problem_of_command(options.params.get<std::string>("command"), folder)
                       : wrong;
}

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "handler",
     .help = "your program, in any language, which receives events as JSON lines",
     .params = {param_spec("command", ParamType::text, "",
                           "shell command, such as python3 node.py"),
                working_directory_param(), retries_param(),
                param_spec("patience", ParamType::duration, "10s",
                           "timeout for each reply, in real time")},
     .operations = {OperationKind::remove, OperationKind::increment, OperationKind::add,
                    OperationKind::discard, OperationKind::transaction},
     .takes_settings = true,
     .is_outside = true,
     .problem = problem,
     .make = [](Machine& machine, const SystemOptions& options) -> std::unique_ptr<Replica> {
       return std::make_unique<Handler>(machine, options);
     }},
    Rank::core);

}  // namespace

}  // namespace rejoin::sim::hosting::handler
