#include "sim/servers/clients/sender.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/input_error.hpp"
#include "model/text/strings.hpp"
#include "model/value_name.hpp"
#include "sim/os/programs/captures.hpp"
#include "sim/servers/clients/client_files.hpp"

namespace rejoin::sim::real {

namespace sender {
namespace {

constexpr unsigned kRedirectsWithinNodeMax = 10;
constexpr Duration kBucketWait = 50ms;
constexpr unsigned kBucketWaitsMax = 20;
constexpr std::size_t kArgumentBytesMax = 128U << 10U;  // MAX_ARG_STRLEN, with the final zero

bool is_plain_stream(const RequestForm& form) {
  return !form.uses_tls() && form.protocol() != Protocol::grpc &&
         form.protocol() != Protocol::command;
}

std::optional<RequestId> writer_in(const Invocation& invocation) {
  const auto value = algo::find(invocation.values, "value", &Placeholder::name);
  if (invocation.intent != Intent::write || value == invocation.values.end()) return std::nullopt;
  return value->value.is_text() ? writer_of(Value(value->value.as_text())) : std::nullopt;
}

// The write that was sent last is older than no other. A value that nobody sent has to be seen.
void merge_siblings(const ClientCommons& commons, Reply& reply) {
  if (reply.siblings.empty() || !reply.answer) return;
  const auto place_of = [&commons](const Value& value) {
    const auto found = commons.write_order.find(writer_of(value).value_or(RequestId()));
    return found == commons.write_order.end() ? SIZE_MAX : found->second;
  };
  reply.siblings.push_back(reply.answer->value);
  reply.answer->value = *std::ranges::max_element(reply.siblings, {}, place_of);
}

std::shared_ptr<ClientCommons> commons_of(ClusterSlot& cluster) {
  if (!cluster.clients) cluster.clients = std::make_shared<ClientCommons>();
  return cluster.clients;
}

}  // namespace
}  // namespace sender

Sender::Sender(GuestNode& node, Network& network, Supervisor& supervisor)
    : node_(node),
      network_(network),
      supervisor_(supervisor),
      commons_(sender::commons_of(node.cluster())),
      connections_(node, network, *commons_) {
  supervisor.on_change([this] { connections_.release(); });
}

bool Sender::Attempt::only_reads() const {
  return !form().is_order && algo::none_of(invocations, has_effect, &Invocation::intent);
}

Connections::Destination Sender::destination_of(const Attempt& attempt) const {
  const RequestForm& form = attempt.form();
  const auto can_share = [](const Invocation& each) { return each.form->can_share_connection(); };
  // An idle connection could delay a graceful stop.
  const bool may_stop =
      sender::is_plain_stream(form) && (form.is_order || supervisor_.is_interfered_with() ||
                                        node_.cluster().leaving.contains(node_.machine().node()));
  const RequestUse use = may_stop || !algo::all_of(attempt.invocations, can_share)
                             ? RequestUse::alone
                         : !attempt.only_reads() ? RequestUse::write
                         : attempt.is_inspection ? RequestUse::inspection
                                                 : RequestUse::read;
  return {.route = attempt.route,
          .uses_tls = form.uses_tls(),
          .client = attempt.client,
          .is_shared = connections_.shares(form, attempt.route, use),
          .patience = attempt.patience};
}

void Sender::perform(Call call) {
  const auto attempt_of = [&](std::vector<Invocation> invocations, bool is_before) {
    const Route own{.host = to_name(node_.machine().node()),
                    .port = invocations.front().form->port()};
    const bool has_detour = call.detour && call.detour->is_of_before == is_before;
    return std::make_shared<Attempt>(Attempt{std::move(invocations), call.client, call.patience,
                                             has_detour ? call.detour->route : own,
                                             call.is_inspection});
  };
  if (const auto writer = sender::writer_in(call.invocations.front()))
    commons_->write_order.try_emplace(*writer, commons_->write_order.size());
  const Shared main = attempt_of(std::move(call.invocations), false);
  main->done = [done = call.done](Reply reply) { done(std::move(reply), false); };
  if (main->form().before() == nullptr) return send(main);

  const Shared before = attempt_of({{.form = main->form().before(),
                                     .values = main->invocations.front().values,
                                     .intent = Intent::read,
                                     .wanted = Invocation::Wanted::output}},
                                   true);
  before->done = [this, main, done = std::move(call.done)](Reply reply) {
    if (reply.outputs.empty()) {
      reply.why = "`before` failed: " + reply.why;
      return done(std::move(reply), true);
    }
    Invocation& invocation = main->invocations.front();
    invocation = main->form().with_token(invocation, reply.outputs.front());
    send(main);
  };
  send(before);
}

std::shared_ptr<const wire::ProtoTypes>& Sender::types_of(const RequestForm& form) {
  const SystemOptions& options = node_.options();
  const bool has_files = !options.requests.proto.empty();
  auto& types = commons_->types[{options.role, has_files ? "" : std::to_string(form.port())}];
  if (types || !has_files) return types;
  const auto loaded = load_proto(options);
  if (!loaded) throw InputError(loaded.error());  // They have changed since they were checked.
  return types = *loaded;
}

void Sender::send(const Shared& attempt) {
  if (!node_.has_programs()) return on_response(attempt, Response::unsent("the node has crashed"));
  const RequestForm& form = attempt->form();
  // Clients of S3 correct their clocks by the server's, so a wrong clock does not lock them out.
  Sending sending{.route = attempt->route, .unix_seconds = node_.os().wall_now() / 1'000'000'000};
  const Connections::Destination to = destination_of(*attempt);
  sending.keeps_connection = to.is_shared;
  if (form.protocol() == Protocol::grpc) {
    sending.types = types_of(form).get();
    if (sending.types == nullptr) return reflect(attempt, std::make_shared<wire::GrpcReflection>());
  }
  Exchange exchange = form.begin(attempt->invocations, sending);
  if (auto* const known = std::get_if<Response>(&exchange))
    return on_response(attempt, std::move(*known));
  if (auto* const command = std::get_if<CommandExchange>(&exchange))
    return run(attempt, std::move(*command));
  connections_.send(to, std::move(exchange), [this, attempt](Response response) {
    on_response(attempt, std::move(response));
  });
}

void Sender::run(const Shared& attempt, CommandExchange command) {
  Command started = node_.command_of(command.command, /*is_of_operator=*/true);
  for (std::vector<std::string>* const words : {&started.arguments, &started.environment}) {
    for (std::string& word : *words) {
      word = command.fill(word);
      if (word.size() >= sender::kArgumentBytesMax || word.find('\0') != std::string::npos) {
        return on_response(attempt, Response::unsent("an argument of a command must be shorter "
                                                     "than 128 KiB, and have no zero byte"));
      }
    }
  }
  // Tools print their state on either stream, but a value only on standard output.
  const Invocation& invocation = attempt->invocations.front();
  const bool merges = invocation.intent == Intent::probe &&
                      invocation.wanted == Invocation::Wanted::nothing &&
                      !attempt->form().rules.names(ReplyPart::Kind::errors);
  const auto errand = std::make_shared<Errand>(
      Errand{.command = attempt->form().name(), .is_quiet = true, .splits_errors = !merges});
  const auto done = [this, attempt, errand] {
    constexpr std::string_view kLineBreaks = "\r\n";
    if (!errand->has_started) return on_response(attempt, Response::unsent(errand->failure));
    on_response(attempt, response_of({.status = errand->exit_status,
                                      .failure = errand->failure,
                                      .output = std::string(trimmed(errand->output, kLineBreaks)),
                                      .errors = errand->errors}));
  };
  supervisor_.run_now(errand, started, done, std::move(command.input));
  if (attempt->patience == 0ns) return;
  node_.after(attempt->patience, [this, errand] { supervisor_.abort(errand); });
}

void Sender::reflect(const Shared& attempt,
                     const std::shared_ptr<wire::GrpcReflection>& reflection) {
  const RequestForm& form = attempt->form();
  wire::GrpcCall call = reflection->next_call();
  wire::GrpcCall envelope = form.envelope(attempt->invocations.front(), attempt->route);
  envelope.method = std::move(call.method);
  envelope.message = std::move(call.message);
  const auto result = std::make_shared<std::optional<wire::GrpcResult>>();
  const auto keep = [result](const wire::GrpcResult& given) {
    *result = given;
    return Response{.is_complete = true};
  };
  const auto done = [this, attempt, reflection, result](Response response) {
    if (!*result) {
      response.meaning = Meaning::refused;
      return on_response(attempt, std::move(response));
    }
    const auto outcome = reflection->on_result(**result);
    if (!outcome) return reflect(attempt, reflection);
    auto& types = types_of(attempt->form());
    if (*outcome && !types) types = **outcome;
    if (types) return send(attempt);
    Response failure = Response::unsent("gRPC reflection failed: " + outcome->error().why);
    failure.first_bytes = response.first_bytes;
    if (!outcome->error().is_lasting) return on_response(attempt, std::move(failure));
    // `init` asks other ports in the same run.
    if (Capture<ReplyLog>::current() != nullptr) {
      failure.is_complete = failure.is_error = true;
      failure.code = "UNIMPLEMENTED";
      return on_response(attempt, std::move(failure));
    }
    throw InputError('`' + attempt->form().name() + "` needs the server's types, but " +
                     outcome->error().why + ". Name its .proto files with `cluster.system.proto`");
  };
  connections_.send(destination_of(*attempt), GrpcExchange{std::move(envelope), keep}, done);
}

// Only one request creates it, because a store may make two buckets of concurrent ones.
bool Sender::awaits_bucket(const Shared& attempt, Response& response) {
  const RequestForm& form = attempt->form();
  if (form.bucket_creation() == nullptr) return false;
  ClientCommons::Bucket& bucket = commons_->buckets[form.bucket()];
  if (response.is_complete && (!response.is_error || response.code == "NoSuchKey"))
    bucket.exists = true;
  if (response.code != "NoSuchBucket") return false;
  const Intent intent = attempt->invocations.front().intent;
  if (intent == Intent::read && !bucket.exists) response.meaning = Meaning::missing;
  if (intent != Intent::write || (bucket.exists && attempt->waits == 0) ||
      ++attempt->waits > sender::kBucketWaitsMax)
    return false;
  const auto again = [this, attempt] {
    node_.after(sender::kBucketWait, [this, attempt] { send(attempt); });
  };
  if (bucket.exists || !bucket.creation.expired()) {
    again();
    return true;
  }
  const auto creation = std::make_shared<Attempt>(
      Attempt{.invocations = {{.form = form.bucket_creation(),
                               .values = attempt->invocations.front().values,
                               .intent = Intent::write}},
              .client = attempt->client,
              .route = {.host = attempt->route.host, .port = attempt->route.port}});
  creation->done = [this, attempt, again, &bucket](const Reply& reply) {
    bucket.creation.reset();
    const bool is_refused = reply.answer && reply.answer->result == ResultKind::unavailable;
    if (!is_refused && node_.has_programs()) return again();
    attempt->done(Reply::of(ResultKind::unavailable,
                            "the bucket does not exist, and its creation got " + reply.why));
  };
  bucket.creation = creation;
  send(creation);
  return true;
}

void Sender::record(const Attempt& attempt, const Response& response) const {
  ReplyLog* const log = Capture<ReplyLog>::current();
  if (log == nullptr) return;
  const Placeholders& values = attempt.invocations.front().values;
  const bool has_name = attempt.form().protocol() == Protocol::grpc || !response.number;
  log->entries.push_back({.node = node_.machine().node(),
                          .name = attempt.form().name(),
                          .key = fill_template("{key}", Syntax::raw, values),
                          .value = fill_template("{value}", Syntax::raw, values),
                          .status = !response.is_complete ? ""
                                    : has_name ? (response.is_error ? response.code : "OK")
                                               : std::to_string(*response.number),
                          .headers = response.headers,
                          .body = response.content.is_nil() ? "" : text_of(response.content),
                          .errors = response.errors,
                          .failure = response.is_complete ? "" : response.why,
                          .first_bytes = response.first_bytes});
}

void Sender::on_response(const Shared& attempt, Response response) {
  if (response.is_doubtful && node_.has_programs() &&
      (attempt->only_reads() || (!response.is_complete && response.meaning == Meaning::refused)))
    return send(attempt);
  response.mask = [this](std::string_view text) { return node_.mask()(text); };
  if (response.is_complete) answering_ports_.insert(attempt->route.port);
  if (sender::is_plain_stream(attempt->form()) && node_.has_programs() &&
      response.meaning == Meaning::unknown && !answering_ports_.contains(attempt->route.port)) {
    if (response.first_bytes.empty()) response.why += " (the server may expect `tls`)";
    // These bytes begin a TLS alert.
    if (response.first_bytes.starts_with("\x15\x03")) response.why += " (the server expects `tls`)";
  }
  record(*attempt, response);
  if (awaits_bucket(attempt, response)) return;
  Reply reply = reply_for(attempt->invocations, response,
                          commons_->encodings[{node_.options().role, attempt->form().name()}]);
  if (attempt->invocations.front().intent == Intent::probe && reply.answer && !reply.why.empty() &&
      attempt->form().protocol() == Protocol::command)
    reply.answer->value = response.content.as_text();
  sender::merge_siblings(*commons_, reply);
  reply.is_complete = response.is_complete;
  for (std::string* const text : {&reply.why, &reply.body, &reply.mismatch.says})
    *text = node_.mask()(*text);
  if (!reply.redirect || node_at(*reply.redirect) != node_.machine().node())
    return attempt->done(std::move(reply));
  if (attempt->redirects++ == sender::kRedirectsWithinNodeMax)
    return attempt->done(Reply::of(ResultKind::unavailable, "too many redirects: " + reply.why));
  attempt->route = *reply.redirect;
  send(attempt);
}

NodeId Sender::node_at(const Route& route) const {
  const Lan& lan = network_.lan();
  const NodeId self = node_.machine().node();
  std::vector<IpAddress> addresses = lan.addresses_of(route.host);
  if (const auto address = parse_ip_address(route.host)) addresses = {*address};
  if (addresses.empty()) return {};
  // Linux takes a connection to 0.0.0.0 or :: as one to the loopback address.
  if (addresses.front().is_any()) addresses = lan.addresses_of("localhost");
  if (addresses.front().is_loopback() && lan.host(self).shares_localhost) {
    const NodeId other = lan.owner_of(IPPROTO_TCP, {addresses.front(), route.port}, self);
    return other.is_none() ? self : other;
  }
  const NodeId node = network_.node_at(addresses.front());
  return is_client_machine(node) ? NodeId{} : node;
}

}  // namespace rejoin::sim::real
