// `system: { program: "./server --listen {address}:8080" }`: unmodified servers on the nodes, which
// clients reach as the scenario says. Its manual is scenarios/real/README.md.
#include <fmt/format.h>
#include <unistd.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "model/system.hpp"
#include "sim/hosting/real/client_program.hpp"
#include "sim/hosting/real/guest_node.hpp"
#include "sim/hosting/real/request_forms.hpp"
#include "sim/hosting/real/sockets.hpp"

namespace rejoin::sim::real::program {

namespace {

constexpr std::pair<OperationKind, const char*> kForms[] = {{OperationKind::read, "read"},
                                                            {OperationKind::write, "write"},
                                                            {OperationKind::remove, "remove"}};
constexpr Duration kAskReadyEvery = 100ms;

// A client of the cluster, as the program sees it: one connection for one request.
class Caller final : public FarEnd {
 public:
  using Done = std::function<void(const RequestForm::Answer&)>;
  Caller(const RequestForm& form, OperationKind kind, Done done)
      : form_(form), kind_(kind), done_(std::move(done)) {}

  void send(std::string data) override {
    received_ += data;
    look(false);
  }
  void finish() override { look(true); }
  void reset() override { look(true); }
  void taken(std::size_t /*bytes*/) override {}
  [[nodiscard]] std::size_t room() const override { return std::size_t{1} << 20U; }

 private:
  void look(bool has_ended) {
    if (!done_) return;
    const RequestForm::Answer answer = form_.read(kind_, received_, has_ended);
    if (answer.is_whole) std::exchange(done_, {})(answer);
  }
  const RequestForm& form_;
  const OperationKind kind_;
  Done done_;
  std::string received_;
};

class ProgramNode final : public GuestNode {
 public:
  ProgramNode(Machine& machine, const SystemOptions& options)
      : GuestNode(machine, options, {"command", "client"}), tried_(text_param(options, "tried")) {
    for (const auto& [kind, name] : kForms) {
      const std::string text = text_param(options, name);
      if (text.empty()) continue;
      auto form = RequestForm::parse(text, text_param(options, "value"));
      if (form) forms_.emplace(kind, std::move(*form));
    }
  }
  ~ProgramNode() override { end_programs(); }
  ProgramNode(const ProgramNode&) = delete;
  ProgramNode& operator=(const ProgramNode&) = delete;

 private:
  void launch() override {
    const bool is_first = machine().node() == machine().nodes().front();
    std::string text = text_param(options(), "command");
    const std::string more = text_param(options(), is_first ? "first" : "others");
    if (!more.empty()) text += ' ' + more;
    std::string problem = os().start(command_of(text));
    const std::string client = text_param(options(), "client");
    if (problem.empty() && !client.empty()) {
      client_ =
          std::make_unique<ClientProgram>([this](const std::string& what) { on_failure(what); });
      problem = client_->start(os(), command_of(client));
      if (!problem.empty()) problem = "the client program: " + problem;
    }
    if (!problem.empty()) return on_failure(problem);
    launched_ = now();
    ask_ready();
  }
  void on_own_timer() override { ask_ready(); }
  [[nodiscard]] bool is_ready() const override { return is_ready_; }
  void ask(const SystemRequest& request) override {
    const auto form = forms_.find(request.kind);
    if (form != forms_.end()) {
      ask(request, form->second);
    } else if (client_) {
      client_->ask(request, [this, request](const SystemAnswer& answer) {
        machine().answer(request, answer);
      });
    }
  }

  // `Version: 2.9.10` is compared with the first line that names a version in these words.
  void hear(std::string_view line) override {
    constexpr std::string_view kNumber = "0123456789.";
    if (tried_.empty()) return;
    const std::size_t number = tried_.find_last_not_of(kNumber) + 1;
    const std::size_t at = line.find(tried_.substr(0, number));
    if (at == std::string_view::npos) return;
    std::string_view found = line.substr(at + number);
    found = found.substr(0, found.find_first_not_of(kNumber));
    const std::string tried = std::exchange(tried_, {}).substr(number);
    if (found == tried) return;
    machine().log(
        fmt::format("{}the program is of version {}, and what the scenario says was seen with {}",
                    kWarningLine, found, tried));
  }

  // Null: nobody listens there.
  std::shared_ptr<Stream> call(const RequestForm& form, const SystemRequest& request,
                               Caller::Done done) {
    const Endpoint at{.host = host_of(machine().node()), .port = form.port()};
    const Endpoint from{.host = host_of(request.id.client), .port = network().free_port()};
    Stream* const listener = network().listener_at(at, from.port);
    if (listener == nullptr) return nullptr;
    auto stream =
        listener->offer(std::make_unique<Caller>(form, request.kind, std::move(done)), at, from);
    if (stream) stream->on_bytes(form.bytes_for(request, to_name(machine().node())));
    return stream;
  }

  void ask(const SystemRequest& request, const RequestForm& form) {
    const auto answer = [this, request](const RequestForm::Answer& heard) {
      if (!heard.refusal.empty()) note_refusal(heard.refusal);
      if (heard.answer) machine().answer(request, *heard.answer);
    };
    if (call(form, request, answer)) return;
    note_refusal("nobody listens on port " + std::to_string(form.port()));
    machine().answer(request, {.result = ResultKind::unavailable});
  }

  // A line for each reason: reports show it beside what the program has written.
  void note_refusal(const std::string& why) {
    constexpr std::size_t kReasons = 10;
    if (refusals_.size() < kReasons && refusals_.insert(why).second) {
      machine().log("rejoin: a client was refused: " + why);
    }
  }

  void refuse(const SystemRequest& request) override {
    note_refusal(has_listened_ ? "`ready` has not been answered yet"
                               : "nobody listens on port " + std::to_string(ready_port_) +
                                     "; open are " + network().open_ports());
    GuestNode::refuse(request);
  }

  [[nodiscard]] bool is_open(std::uint16_t port) const {
    const Endpoint at{.host = host_of(machine().node()), .port = port};
    return network().listener_at(at) != nullptr;
  }

  // Again and again, until the program is as the scenario says.
  void ask_ready() {
    if (is_ready_) return;
    const std::string text = text_param(options(), "ready");
    const bool asks = text.find(' ') != std::string::npos;
    if (asks && !ready_form_) ready_form_ = RequestForm::parse(text, {}).value_or(RequestForm{});
    const std::uint16_t port = asks ? ready_form_->port()
                               : !text.empty()
                                   ? static_cast<std::uint16_t>(std::stoi(text.substr(1)))
                               : forms_.empty() ? 0
                                                : forms_.begin()->second.port();
    ready_port_ = port;
    has_listened_ = has_listened_ || port == 0 || is_open(port);
    if (asks) {
      ask_for_ready();
    } else {
      is_ready_ = port == 0 || is_open(port);
    }
    if (is_ready_) return;
    const Duration within = options().params.get<Duration>("listens_within");
    if (!has_listened_ && now() - launched_ > within.count()) {
      return on_failure("nobody listens on port " + std::to_string(port) + " after " +
                        rejoin::to_text(within) + " (`listens-within`); open are " +
                        network().open_ports());
    }
    arm_own(kAskReadyEvery);
  }

  void ask_for_ready() {
    constexpr Nanoseconds kAnswerWithin = 5'000'000'000;
    if (is_asking_ && now() - asked_ < kAnswerWithin) return;
    asked_ = now();
    SystemRequest request;
    request.id = {ClientId(1), 0};
    request.kind = OperationKind::write;
    const auto stream = call(*ready_form_, request, [this](const RequestForm::Answer& heard) {
      is_asking_ = false;
      if (heard.answer && heard.answer->result == ResultKind::ok) is_ready_ = true;
    });
    is_asking_ = stream != nullptr;
  }

  std::string tried_;  // the version; empty: it has been compared, or need not be
  std::map<OperationKind, RequestForm> forms_;
  std::optional<RequestForm> ready_form_;
  std::unique_ptr<ClientProgram> client_;
  std::set<std::string> refusals_;
  std::uint16_t ready_port_ = 0;
  Nanoseconds launched_ = 0;
  bool has_listened_ = false;
  bool is_asking_ = false;
  Nanoseconds asked_ = 0;
  bool is_ready_ = false;
};

std::string problem_of_request(const SystemOptions& options, const char* name,
                               std::optional<OperationKind> kind) {
  const std::string text = text_param(options, name);
  if (text.empty()) return {};
  if (std::string_view(name) == "ready" && text.find(' ') == std::string::npos) {
    const bool is_port = text.size() > 1 && text.front() == ':' &&
                         text.find_first_not_of("0123456789", 1) == std::string::npos;
    return is_port ? "" : "`ready` is a port, `:8080`, or a request, `GET :8080/ready`";
  }
  const auto form = RequestForm::parse(text, {});
  if (!form) return form.error();
  const std::string lacks = kind ? form->lacks(*kind) : std::string();
  return lacks.empty() ? "" : '`' + std::string(name) + "` " + lacks;
}

// `etcd, of Debian's package etcd-server`: the program, and words for whoever lacks it.
std::string problem_of_needs(const SystemOptions& options) {
  const std::string needs = text_param(options, "needs");
  const std::string name = needs.substr(0, needs.find(','));
  if (name.empty()) return {};
  const bool is_path = name.find('/') != std::string::npos;
  const std::string path = name.front() == '/' ? name : text_param(options, "folder") + '/' + name;
  if (is_path ? ::access(path.c_str(), F_OK) == 0 : !folder_of_program(name, options).empty()) {
    return {};
  }
  return (is_path ? "there is no `" : "there is no program `") + name + "`" +
         (name.size() == needs.size() ? "" : ": it is" + needs.substr(name.size() + 1));
}

std::string problem(const SystemOptions& options) {
  if (std::string needed = problem_of_needs(options); !needed.empty()) return needed;
  std::string wrong = problem_of_machine(options, {"command", "first", "others", "client"});
  if (wrong.empty()) {
    wrong = problem_of_executable(options, "client");
    if (!wrong.empty()) return "for `client`, " + wrong;
  }
  if (wrong.empty()) wrong = problem_of_request(options, "ready", std::nullopt);
  for (const auto& [kind, name] : kForms) {
    if (wrong.empty()) wrong = problem_of_request(options, name, kind);
  }
  return wrong;
}

// What a scenario has to say before clients can do this.
std::string lacks(const SystemOptions& options, OperationKind kind) {
  if (!text_param(options, "client").empty()) return {};
  for (const auto& [form, name] : kForms) {
    if (form != kind || !text_param(options, name).empty()) continue;
    return '`' + std::string(name) + "`, how clients ask for it: " + name +
           (kind == OperationKind::write ? ": \"PUT :8080/{key} {value}\""
                                         : ": \"GET :8080/{key}\"");
  }
  return {};
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = {
      {.name = "command",
       .type = ParamType::text,
       .unit = "",
       .fallback = "",
       .help = "what starts it: ./server --listen {address}:8080 --peers {others:8080}",
       .choices = {}},
      optional_text("first", "more arguments, for node-1 alone"),
      optional_text("others", "more arguments, for all the others"),
      optional_text("ready", "until this answers, clients are refused: GET :8080/ready, or :8080"),
      {.name = "listens_within",
       .type = ParamType::duration,
       .unit = "",
       .fallback = "30s",
       .help = "a program that has not opened its port so long after a start has failed",
       .choices = {}},
      optional_text("read", "how a client reads: GET :8080/kv/{key}"),
      optional_text("write", "how a client writes: PUT :8080/kv/{key} {value}"),
      optional_text("remove", "how a client deletes: DELETE :8080/kv/{key}"),
      optional_text("client", "instead of these, a program of yours that asks in JSON lines"),
      optional_text("value", "where in a JSON answer the value is: /data/value"),
      optional_text("needs", "what has to be installed: etcd, of Debian's package etcd-server"),
      optional_text("tried", "the version that was tried, as it says itself: Version: 2.9.10"),
      {.name = "retries",
       .type = ParamType::flag,
       .unit = "",
       .fallback = "false",
       .help = "a write that comes again takes effect once: clients try again",
       .choices = {}}};
  for (ParamSpec& each : machine_params()) out.push_back(std::move(each));
  return out;
}

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "program",
     .help = "an unmodified server with sockets, threads and files, in virtual time",
     .params = params(),
     .operations = {OperationKind::remove},
     .takes_settings = true,
     .is_outside = true,
     .is_program = true,
     .problem = problem,
     .lacks = lacks,
     .make = [](Machine& machine, const SystemOptions& options) -> std::unique_ptr<Replica> {
       return std::make_unique<ProgramNode>(machine, options);
     }});

}  // namespace

}  // namespace rejoin::sim::real::program
