// `system: { maelstrom: "./node", workload: lin-kv }`: nodes that speak Maelstrom's protocol, JSON
// lines on standard input and output, run as they are. Its manual is
// sim/manual/guides/maelstrom.md.
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/history/transport.hpp"
#include "sim/hosting/deep_json.hpp"
#include "sim/servers/host/guest_node.hpp"
#include "sim/servers/host/maelstrom/cluster.hpp"
#include "sim/servers/host/maelstrom/plain_operations.hpp"
#include "sim/servers/host/maelstrom/rpc.hpp"
#include "sim/servers/host/maelstrom/services.hpp"
#include "sim/servers/host/maelstrom/topology.hpp"
#include "sim/servers/host/supervisor/assertions.hpp"
#include "sim/servers/linux/descriptors/standard_streams.hpp"
#include "sim/servers/linux/tracer/processor.hpp"

namespace rejoin::sim::real::maelstrom {

namespace {

using Json = nlohmann::json;

constexpr std::string_view kHarness = "c0";  // who greets a node
constexpr Duration kGreetingMax = 10s;
// The kind of a service's reply to a request that a node has passed on in the name of a client.
constexpr std::string_view kForClient = "reply for a client";
constexpr std::string_view kServiceNames[] = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

bool is_service(std::string_view name) {
  return algo::count(kServiceNames, name) != 0;
}

std::string source_of(const Json& message) {
  const auto source = message.find("src");
  return source != message.end() && source->is_string() ? source->get<std::string>() : "";
}

std::string type_of(const Json& message) {
  const auto body = message.find("body");
  if (body == message.end() || !body->is_object()) return "message";
  const auto type = body->find("type");
  return type != body->end() && type->is_string() ? type->get<std::string>() : "message";
}

// From the line itself, because Json rounds large integers, which may be distinct ids. Unlike
// Maelstrom, parse_json rejects duplicate keys.
history::Datum exact_body(std::string_view line, const Json& body) {
  const auto message = history::parse_json(line);
  if (message) return *message->find("body");
  return history::parse_json(body.dump()).value_or(history::Datum());
}

std::string envelope(std::string_view source, std::string_view destination,
                     const std::string& body) {
  return R"({"body":)" + body + R"(,"dest":)" + Json(destination).dump() + R"(,"src":)" +
         Json(source).dump() + '}';
}

class MaelstromNode final : public GuestNode {
 public:
  MaelstromNode(Machine& machine, const SystemOptions& options)
      : GuestNode(machine, options, {text_param(options, "command")}),
        cluster_(Cluster::of(machine)),
        name_(cluster_.name_of(machine.node())),
        workload_(options.params.get<std::string>("workload")) {}
  ~MaelstromNode() override { end_programs(); }
  MaelstromNode(const MaelstromNode&) = delete;
  MaelstromNode& operator=(const MaelstromNode&) = delete;

  void on_message(NodeId from, std::string_view kind, std::string_view body) override {
    // What else nodes send one another are bytes of sockets.
    if (!body.starts_with('{')) return GuestNode::on_message(from, kind, body);
    advance();
    if (from == kServices && kind == kForClient) {
      const Json message = Json::parse(body);
      answer(Cluster::client_named(message["dest"].get<std::string>()), body, message["body"]);
    } else if (input_) {
      deliver(from, kind, body);
    } else if (cluster_.has_model()) {
      early_input_ += numbered(body);
    }
    go_on();
  }

 private:
  void launch() override {
    input_ = std::make_shared<Feed>(os());
    const auto output =
        std::make_shared<Lines>(os(), [this](std::string_view line) { read(line); });
    const std::string problem = os().start(command_of(text_param(options(), "command")),
                                           {.input = input_, .output = output});
    if (!problem.empty()) return on_failure({"not-started", problem});
    Json all = Json::array();
    for (const NodeId node : machine().nodes()) all.push_back(cluster_.name_of(node));
    const Json init = {
        {"type", "init"}, {"msg_id", ++greetings_}, {"node_id", name_}, {"node_ids", all}};
    push_request(kHarness, init.dump());
    if (!early_input_.empty()) input_->push(std::exchange(early_input_, {}));
    arm_own(kGreetingMax);
  }

  void forget_programs() override {
    input_.reset();
    is_ready_ = false;
    greetings_ = 0;
    early_input_.clear();
    early_requests_.clear();
  }

  void on_own_timer() override {
    if (is_ready_) return;
    on_failure({"not-initialised",
                "it has not answered `init` within 10 s: a Maelstrom node reads messages from "
                "standard input and answers on standard output"});
  }
  [[nodiscard]] bool is_ready() const override { return is_ready_; }

  void push_request(std::string_view client, const std::string& body) {
    cluster_.count_message(client, name_);
    input_->push(numbered(envelope(client, name_, body)));
  }

  // The protocol's page omits the `id` that Maelstrom gives to every message (net/message.clj).
  std::string numbered(std::string_view message) {
    return R"({"id":)" + std::to_string(cluster_.deliveries++) + ',' +
           std::string(message.substr(1)) + '\n';
  }

  // ---- Initialisation ----
  [[nodiscard]] Json topology() const {
    const std::vector<NodeId>& nodes = machine().nodes();
    auto all = neighbours_in(text_param(options(), "topology"), nodes.size());
    Json out = Json::object();
    for (std::size_t node = 0; node < all.size(); ++node) {
      if (!cluster_.has_model()) std::sort(all[node].begin(), all[node].end());
      Json names = Json::array();
      for (const std::size_t other : all[node]) names.push_back(cluster_.name_of(nodes[other]));
      out[cluster_.name_of(nodes[node])] = std::move(names);
    }
    return out;
  }

  void greet(std::string_view line, const Json& body) {
    // Maelstrom's clients skip replies to earlier requests.
    const Json replies_to = body.value("in_reply_to", Json());
    if (is_ready_ || (greetings_ == 2 && replies_to == 1)) return;
    const std::string type = body.value("type", Json()).dump();
    const char* const expected = greetings_ == 1 ? "\"init_ok\"" : "\"topology_ok\"";
    if (type != expected) {
      return on_failure({"invalid-reply", "it answered with " + body.dump() +
                                              ", and not with the type " + expected});
    }
    if (workload_ == "broadcast" && greetings_ == 1) {
      const Json request = {
          {"type", "topology"}, {"msg_id", ++greetings_}, {"topology", topology()}};
      return push_request(kHarness, request.dump());
    }
    if (greetings_ == 2 && cluster_.has_model()) {
      const std::string problem = problem_of_topology_reply(exact_body(line, body));
      if (!problem.empty()) return on_failure({"invalid-reply", problem});
    }
    is_ready_ = true;
    for (const SystemRequest& request : std::exchange(early_requests_, {})) ask(request);
  }

  // ---- Clients ----
  // Maelstrom's clients start only when the nodes are initialised.
  void refuse(const SystemRequest& request) override {
    if (!cluster_.has_model()) return GuestNode::refuse(request);
    early_requests_.push_back(request);
  }

  void ask(const SystemRequest& request) override {
    const auto body = encode_rpc(workload_, micro_ops_of(workload_, request),
                                 static_cast<std::int64_t>(request.id.n));
    if (!body) {
      const bool is_plain = request.kind != OperationKind::transaction;
      const std::string operation = is_plain ? std::string(to_name(request.kind)) : request.value;
      return on_failure({"unsupported-operation",
                         "clients of the workload " + workload_ + " know no " + operation,
                         {{"workload", workload_}, {"operation", operation}}});
    }
    cluster_.open_requests[request.id] = request;
    cluster_.storms.on_request(machine().node());
    push_request('c' + std::to_string(request.id.client.value), history::to_json(*body));
  }

  void answer(ClientId client, std::string_view line, const Json& body) {
    const auto id = body.find("in_reply_to");
    if (id == body.end() || !id->is_number_unsigned()) {
      const std::string problem = "an answer to a client lacks `in_reply_to`";
      if (!cluster_.has_model()) return on_failure({"invalid-reply", problem + ": " + body.dump()});
      // Maelstrom's clients skip it, and a proper reply may follow.
      if (std::exchange(has_warned_, true)) return;
      return machine().log_warning({"reply-ignored", name_ + ": " + problem + ", and is ignored"});
    }
    const auto open = cluster_.open_requests.extract({client, id->get<std::uint64_t>()});
    if (open.empty()) return;
    const SystemRequest& request = open.mapped();
    const Reply reply =
        request.kind == OperationKind::transaction
            ? decode_rpc(workload_, micro_ops_of(workload_, request), exact_body(line, body))
            : read_reply(workload_, request, body);
    if (!reply.wrong.empty()) return on_failure({reply.code, reply.wrong, reply.fields});
    if (!reply.generated.empty()) {
      machine().claim("the owner of id " + reply.generated, to_name(request.id));
    }
    if (!reply.answer || reply.answer->result == ResultKind::unavailable) {
      using How = Stall::Failed::How;
      const auto member = [&body](const char* name) {
        const auto found = body.find(name);
        if (found == body.end()) return std::string();
        return found->is_string() ? found->get<std::string>() : found->dump();
      };
      const std::string text = member("text");
      note_trouble(request.id, reply.answer ? How::refused : How::error,
                   member("type") + ' ' + member("code") + (text.empty() ? "" : ": " + text));
    }
    if (reply.answer) machine().answer(request, *reply.answer);
  }

  // ---- The node's messages ----
  void read(std::string_view line) {
    if (cluster_.has_storm || notice_.has(line)) return;
    reject_deep_json(line, "a Maelstrom node");
    Json message = Json::parse(line, nullptr, false);
    const std::string source = source_of(message);
    const bool has_source = !cluster_.node_named(source).is_none() || is_service(source) ||
                            source == kHarness || !Cluster::client_named(source).is_none();
    const bool is_whole = message.is_object() && message.contains("dest") &&
                          message["dest"].is_string() && message.contains("body") &&
                          message["body"].is_object() && (has_source || !cluster_.has_model());
    if (!is_whole) {
      return on_failure(
          {"invalid-output",
           "it wrote a line to standard output that is no message with a known `src`, a `dest` "
           "and a `body`; logs belong on standard error:\n" +
               printable(line)});
    }
    // on_message recognises a message by its first character.
    line.remove_prefix(line.find('{'));
    const auto to = message["dest"].get<std::string>();
    // A node may send a message back with the id that it came with, and that is replaced.
    std::string without_id;
    if (message.contains("id"))
      line = without_id = envelope(source, to, history::to_json(exact_body(line, message["body"])));
    cluster_.count_message(source, to);
    if (to == kHarness) return greet(line, message["body"]);
    if (is_service(to)) {
      return machine().send_datagram(kServices, to + ' ' + type_of(message), std::string(line));
    }
    if (const ClientId client = Cluster::client_named(to); !client.is_none()) {
      return answer(client, line, message["body"]);
    }
    const NodeId node = cluster_.node_named(to);
    if (node.is_none()) {
      return on_failure({"unknown-destination",
                         "it sent a message to `" + to + "`, and there are " +
                             cluster_.name_of(NodeId(1)) + " to " +
                             cluster_.name_of(machine().nodes().back()) +
                             ", clients, lin-kv, seq-kv, lww-kv and lin-tso",
                         {{"to", to}}});
    }
    const std::string type = type_of(message);
    message["body"].erase("msg_id");
    const std::vector<NodeId> loop =
        cluster_.storms.on_send(sighting(machine().node(), node, line), message["body"].dump());
    if (!loop.empty()) {
      const auto name = [this](NodeId each) { return cluster_.name_of(each); };
      return report_storm(type, line,
                          "circulate among " + join(loop, ", ", name) + ", and " + name_ +
                              " has forwarded the same one " +
                              std::to_string(StormDetector::kLoopsMax) +
                              " times in a second. Forward a message only when it is new");
    }
    if (node == machine().node()) return deliver(node, type, line);
    machine().send_datagram(node, type, std::string(line));
  }

  void deliver(NodeId from, std::string_view type, std::string_view line) {
    if (cluster_.has_storm) return;
    if (from == kServices) {
      cluster_.storms.on_service_reply(machine().node());
    } else if (const auto count =
                   cluster_.storms.on_delivery(sighting(from, machine().node(), line))) {
      return report_storm(type, {},
                          "flood the link from " + cluster_.name_of(from) + " to " + name_ +
                              ", which has delivered " + std::to_string(*count) +
                              " messages in a second");
    }
    input_->push(numbered(line));
  }

  [[nodiscard]] StormDetector::Sighting sighting(NodeId from, NodeId to, std::string_view line) {
    return {.from = from,
            .to = to,
            .line = line,
            .at = machine().now(),
            .timers_fired = os().alarms_fired()};
  }

  // `written` is the message, if this node wrote it.
  void report_storm(std::string_view type, std::string_view written, const std::string& how) {
    cluster_.has_storm = true;
    machine().fail_coded(
        {"message-storm",
         "message storm: `" + printable(type) + "` messages " + how + '\n' + printable(written),
         {{"type", printable(type)}}});
  }

  Cluster& cluster_;
  const std::string name_;
  const std::string workload_;
  std::shared_ptr<Feed> input_;
  std::string early_input_;                    // from nodes that started before this one
  std::vector<SystemRequest> early_requests_;  // from before it was initialised
  SdkNotice notice_;
  int greetings_ = 0;
  bool is_ready_ = false;
  bool has_warned_ = false;
};

// The host of all services.
class Services final : public Replica {
 public:
  explicit Services(Machine& machine) : machine_(machine), cluster_(Cluster::of(machine)) {
    for (const std::string_view name : kServiceNames) services_[name] = make_service(name);
  }

  void start() override {}
  void on_message(NodeId from, std::string_view /*kind*/, std::string_view line) override {
    const Json message = Json::parse(line, nullptr, false);
    const auto name = message["dest"].get<std::string>();
    const Json& asked = message["body"];
    const auto draw = [this](std::uint64_t bound) { return machine_.random("service") % bound; };
    // A node may pass a request on unchanged, and the reply then goes to its first sender.
    std::string source = source_of(message);
    const bool is_for_client = !Cluster::client_named(source).is_none();
    if (!is_for_client && cluster_.node_named(source).is_none()) source = cluster_.name_of(from);
    Json body;
    try {
      body = services_.at(name)->answer(source, asked, draw);
    } catch (const Json::exception& wrong) {
      constexpr int kBadRequest = 12;
      body = {{"type", "error"}, {"code", kBadRequest}, {"text", wrong.what()}};
    }
    if (asked.contains("msg_id")) body["in_reply_to"] = asked["msg_id"];
    const Json answer = {{"src", name}, {"dest", source}, {"body", std::move(body)}};
    cluster_.count_message(name, source);
    if (is_for_client) return machine_.send_datagram(from, kForClient, answer.dump());
    machine_.send_datagram(cluster_.node_named(source), name + ' ' + type_of(answer),
                           answer.dump());
  }
  void on_request(const SystemRequest& /*request*/) override {}
  void on_timer(std::uint64_t /*timer*/) override {}
  void on_io(std::uint64_t /*token*/, IoStatus /*status*/, ByteView /*data*/) override {}

 private:
  Machine& machine_;
  Cluster& cluster_;
  TreeMap<std::string_view, std::unique_ptr<Service>> services_;
};

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = {{.name = "command",
                                 .type = ParamType::text,
                                 .unit = "",
                                 .fallback = "",
                                 .help = "command that starts a node: ./node, or python3 node.py",
                                 .choices = {}},
                                {.name = "workload",
                                 .type = ParamType::choice,
                                 .unit = "",
                                 .fallback = "lin-kv",
                                 .help = "the Maelstrom workload",
                                 .choices = workload_names()}};
  out.push_back(param_spec("topology", ParamType::choice, "grid",
                           "the neighbours that the broadcast workload suggests",
                           topology_names()));
  out.push_back(param_spec("first_node", ParamType::integer, "1",
                           "0 names the nodes n0, n1, ..., and 1 n1, n2, ..."));
  for (ParamSpec& each : machine_params()) out.push_back(std::move(each));
  return out;
}

std::string problem_of_options(const SystemOptions& options) {
  if (options.params.get<std::int64_t>("first_node") > 1) return "`first-node` must be 0 or 1";
  if (text_param(options, "topology") != "grid" && text_param(options, "workload") != "broadcast") {
    return "`topology` applies only to the workload broadcast";
  }
  return problem_of_machine(options, {"command"});
}

std::string problem_of_model(const SystemOptions& options, std::string_view model,
                             const Params& /*params*/) {
  const std::string workload = text_param(options, "workload");
  if (model == model_of(workload)) return {};
  return "Maelstrom's workload " + workload + " needs `model: " + std::string(model_of(workload)) +
         "`, not " + std::string(model);
}

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "maelstrom",
     .help = "an unmodified node for Maelstrom: JSON lines on standard input and output",
     .params = params(),
     .operations = {OperationKind::increment, OperationKind::add, OperationKind::transaction},
     .is_outside = true,
     .is_program = true,
     .problem = problem_of_options,
     .make = [](Machine& machine, const SystemOptions& options) -> std::unique_ptr<Replica> {
       return std::make_unique<MaelstromNode>(machine, options);
     },
     .make_services = [](Machine& machine, const SystemOptions&) -> std::unique_ptr<Replica> {
       return std::make_unique<Services>(machine);
     },
     .model_problem = problem_of_model,
     .has_large_datagrams = true,
     .host_warning = processor_warning},
    Rank::core);

}  // namespace

}  // namespace rejoin::sim::real::maelstrom
