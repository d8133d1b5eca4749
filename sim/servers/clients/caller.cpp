#include "sim/servers/clients/caller.hpp"

#include <algorithm>
#include <optional>
#include <sstream>
#include <utility>

#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/attach/cluster_state.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/servers/clients/requests/function_forms.hpp"
#include "sim/servers/clients/requests/owners.hpp"

namespace rejoin::sim::real {

namespace {

// The client follows no more than this in one try (protocols/client/client.cpp).
constexpr unsigned kRedirectsBetweenNodesMax = 3;

// The content of SystemRequest::redirect.
struct Referral {
  unsigned count = 0;  // of the redirects between nodes in this try
  Detour detour{};

  [[nodiscard]] std::string encode() const {
    const Route& route = detour.route;
    return std::to_string(count) + ' ' + route.host + ' ' + std::to_string(route.port) +
           (route.asking ? " 1" : " 0") + (detour.is_of_before ? " 1 " : " 0 ") + route.target;
  }
  [[nodiscard]] static Referral decode(const std::string& text) {
    Referral out;
    Route& route = out.detour.route;
    std::istringstream(text) >> out.count >> route.host >> route.port >> route.asking >>
        out.detour.is_of_before >> route.target;
    return out;
  }
};

std::string status_and_body(const Reply& reply) {
  const bool adds_body = !reply.body.empty() && reply.why.find(reply.body) == std::string::npos;
  return adds_body ? reply.why + ": " + reply.body : reply.why;
}

}  // namespace

// Nobody waits for the answer any longer than this.
Duration Caller::patience_for(const SystemRequest& request) const {
  constexpr Duration kInspectionMax = 30s;
  const ClientOptions& client = node_.cluster().schedule->client;
  return std::max({client.timeout, client.try_timeout, request.direct ? kInspectionMax : 0ns});
}

void Caller::ask(std::vector<Invocation> invocations, const SystemRequest& request) {
  Sender::Call call{.invocations = invocations,
                    .client = request.id.client,
                    .patience = patience_for(request),
                    .is_inspection = request.id.n >= Inspections::kFirstNumber};
  if (!request.redirect.empty()) call.detour = Referral::decode(request.redirect).detour;
  if (request.kind != OperationKind::transaction) invocations.clear();
  call.done = [this, request, functions = std::move(invocations)](Reply reply, bool is_of_before) {
    if (reply.redirect) return redirect(request, reply, is_of_before);
    if (!functions.empty() && !reply.outputs.empty())
      reply.answer->value = FunctionForms::answer_for(functions, reply.outputs);
    conclude(request, std::move(reply));
  };
  sender_.perform(std::move(call));
}

void Caller::ask_for_owners(const RequestForm& form, const std::string& pointer,
                            const SystemRequest& request) {
  const Placeholders values = placeholders_of(request);
  // As a probe, a 404 is a failure and not an empty list.
  sender_.perform({.invocations = {{.form = &form,
                                    .values = values,
                                    .intent = Intent::probe,
                                    .wanted = Invocation::Wanted::output,
                                    .takes_any_output = true}},
                   .patience = patience_for(request),
                   .is_inspection = true,
                   .done = [this, request, place = fill_template(pointer, Syntax::pointer, values)](
                               const Reply& reply, bool /*is_of_before*/) {
                     if (reply.redirect) return refuse(request, reply.why);
                     if (reply.outputs.empty()) return conclude(request, reply);
                     const auto owners = owners_in(history::to_json(reply.outputs.front()), place,
                                                   machine_.nodes(), network_.lan().other_names());
                     if (!owners) throw InputError(owners.error());
                     machine_.answer(request, {.result = ResultKind::value, .owners = *owners});
                   }});
}

void Caller::refuse(const SystemRequest& request, const std::string& why) {
  conclude(request, Reply::of(ResultKind::unavailable, why));
}

void Caller::probe(const RequestForm& form, Duration patience,
                   const std::function<void(const Probed&)>& done) {
  sender_.perform(
      {.invocations = {{.form = &form, .values = placeholders_of({}), .intent = Intent::probe}},
       .patience = patience,
       .done = [done](const Reply& reply, bool /*is_of_before*/) {
         const SystemAnswer answer = reply.answer.value_or(SystemAnswer{});
         done({answer.result == ResultKind::ok, reply.why, answer.value, status_and_body(reply),
               reply.is_complete});
       }});
}

void Caller::redirect(const SystemRequest& request, const Reply& reply, bool is_of_before) {
  const Referral next{.count = Referral::decode(request.redirect).count + 1,
                      .detour = {*reply.redirect, is_of_before}};
  const NodeId node = sender_.node_at(*reply.redirect);
  if (node.is_none()) {
    const std::string why =
        "redirected to " + excerpt(reply.redirect->host) + ", which is not a node of the cluster";
    return conclude(request, Reply::of(ResultKind::unavailable, why).rejected());
  }
  if (request.direct) return refuse(request, "a direct read was redirected to " + to_name(node));
  if (next.count > kRedirectsBetweenNodesMax) {
    return refuse(request, "too many redirects: " + reply.why);
  }
  machine_.answer(request,
                  {.result = ResultKind::none, .instead = node, .redirect = next.encode()});
}

void Caller::conclude(const SystemRequest& request, Reply reply) {
  if (!reply.answer ||
      (reply.answer->result == ResultKind::unavailable && !reply.answer->is_not_owner)) {
    using How = Stall::Failed::How;
    const How how = !reply.is_complete ? How::no_server : reply.answer ? How::refused : How::error;
    node_.note_trouble(request.id, how, status_and_body(reply));
  }
  if (!node_.has_programs() && !reply.answer) return;
  if (reply.is_rejected) {
    machine_.log_line({"rejoin: rejected the response to " + to_name(request.id) + ": " + reply.why,
                       logged::ReplyRejected{request.id, request.kind, reply.why}});
  }
  if (!reply.answer) return note("the outcome of a write is unknown: ", request, reply);
  const ResultKind result = reply.answer->result;
  has_found_value_ = has_found_value_ || result == ResultKind::value;
  // Replies for missing keys are alike, so a few suffice to show one for a key that exists.
  constexpr std::size_t kMismatchesMax = 10;
  if (!reply.mismatch.says.empty() && !has_found_value_ && mismatches_.size() < kMismatchesMax &&
      mismatches_.insert(reply.mismatch.says).second) {
    machine_.log_line({"rejoin: possible input error: " + reply.mismatch.says, reply.mismatch});
  }
  if (request.id.n >= Inspections::kFirstNumber) {
    SystemAnswer& answer = *reply.answer;
    answer.why = reply.why;
    answer.is_unusable = reply.is_rejected;
    return machine_.answer(request, answer);
  }
  if (result == ResultKind::unavailable) {
    if (node_.has_programs() && !reply.is_rejected) note("a client was refused: ", request, reply);
    // With `retries`, an earlier try of the same write may have taken effect.
    const bool is_retry = request.attempt > Referral::decode(request.redirect).count + 1;
    if (is_retry && request.kind != OperationKind::read) return;
  }
  machine_.answer(request, *reply.answer);
}

void Caller::note(const std::string& opening, const SystemRequest& request, const Reply& reply) {
  constexpr std::size_t kNotesMax = 10;  // for each kind of operation
  TreeSet<std::string>& notes = notes_[request.kind];
  if (notes.size() == kNotesMax || !notes.insert(opening + reply.why).second) return;
  machine_.log_line({"rejoin: " + opening + reply.why,
                     logged::RequestFailed{request.kind, reply.why, reply.body}});
}

}  // namespace rejoin::sim::real
