#include "sim/init/requests/request_search.hpp"

#include <algorithm>
#include <optional>
#include <span>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/requests/probes.hpp"

namespace rejoin::app {

namespace request_search {
namespace {

using Id = Probes::Id;

std::string text_in(const SystemKeys& keys, const std::string& key) {
  return keys.contains(key) ? keys.at(key) : "";
}

bool has_value(const ReadSample& sample, const std::string& read) {
  return !places_of_value(sample, request_kind(read)).empty();
}

// Where the read takes its value from, as the scenario stands.
std::string output_of(const TrialRuns& trials, const std::string& read) {
  const std::string own = request_field(read, "output");
  return own == "reply" ? "" : own.empty() ? trials.given("value") : own;
}

// `sample` is of a key that does not exist.
std::string with_missing(const TrialRuns& trials, const std::string& read, ReadSample sample) {
  const std::string given = trials.given("not-owner") + trials.given("not-found");
  algo::erase_if(sample.replies, [&](const RawReply& each) {
    return given.find(each.status) != std::string::npos ||
           has_value({sample.key, sample.values, {each}}, read);
  });
  const std::string condition =
      condition_of_missing(sample, output_of(trials, read), request_kind(read));
  const sim::Tree map = request_map(read);
  if (condition.empty()) return read;
  if (map.find("null-if") == nullptr) return with_field(read, "null-if", condition);
  const auto known = sim::one_or_many(*map.find("null-if"));
  if (algo::count(known, condition, &sim::Tree::text) != 0) return read;
  sim::Tree all = sim::make_list({known.begin(), known.end()});
  all.items.push_back(sim::make_scalar(condition));
  return with_field(read, "null-if", all);
}

std::string with_deleted(const TrialRuns& trials, const std::string& read, ReadSample sample) {
  // Unless other missing keys are empty too, the remove has only written an empty value.
  algo::erase_if(sample.replies, [&read](const RawReply& each) {
    return each.body.empty() && is_success(each, request_kind(read));
  });
  return with_missing(trials, read, std::move(sample));
}

struct Study {
  std::string read{};                  // with its rules; empty: it does not return what was written
  std::optional<RawReply> conflict{};  // the reply to a read of a key that cannot be overwritten
};

// Reads two keys that were written, one that was not, and one that was deleted if `keys` can.
Study study(const TrialRuns& trials, const SystemKeys& keys, std::string read) {
  Probes probes(trials, trials.cluster().nodes);
  const std::string write = text_in(keys, "write");
  const std::string remove = text_in(keys, "remove");
  const std::vector<std::string> names = {probes.new_key(), probes.new_key(), probes.new_key(),
                                          probes.new_key()};
  const std::vector<Id> writes = {probes.add(write, names[0]), probes.add(write, names[1])};
  const Id deleted = remove.empty() ? 0 : probes.add(write, names[3]);
  if (!remove.empty()) probes.add(remove, names[3]);
  probes.pause();
  std::vector<Id> reads;
  for (const std::string& key : names) reads.push_back(probes.add(read, key));
  const Id overwrite = probes.add(write, names[0]);
  probes.send(keys);

  const auto place = common_place(probes.sample(reads[0], writes[0]),
                                  probes.sample(reads[1], writes[1]), request_kind(read));
  // A list of all keys has both values.
  if (!place || has_value(probes.sample(reads[0], writes[1]), read)) return {};
  const bool has_conditions = !request_field(read, "null-if").empty();
  if (request_field(read, "output").empty() && place->output != trials.given("value") &&
      (trials.given("value").empty() || read != text_in(keys, "read")))
    read = with_field(read, "output", place->output.empty() ? "reply" : place->output);
  if (request_field(read, "encoding").empty() && output_of(trials, read) == place->output)
    read = with_field(read, "encoding", place->encoding);
  if (!has_conditions) {
    read = with_missing(trials, read, probes.sample(reads[2], writes[0]));
    if (!remove.empty()) read = with_deleted(trials, read, probes.sample(reads[3], deleted));
  }
  if (probes.success(overwrite) != nullptr || algo::none_of(probes.replies(overwrite), is_conflict))
    return {read};
  return {read, *probes.success(reads[0])};
}

// The first of these writes that can replace a value.
std::optional<std::string> first_overwrite(const TrialRuns& trials, const SystemKeys& keys,
                                           std::span<const std::string> all) {
  const std::string& read = keys.at("read");
  Probes probes(trials, trials.cluster().nodes);
  std::vector<std::string> names;
  std::vector<Id> last(all.size());
  for (std::size_t n = 0; n < all.size(); ++n) names.push_back(probes.new_key());
  // The second overwrite shows that the version is read anew.
  for (int round = 0; round < 3; ++round) {
    for (std::size_t n = 0; n < all.size(); ++n) last[n] = probes.add(all[n], names[n]);
    probes.pause();
  }
  std::vector<Id> reads;
  for (const std::string& key : names) reads.push_back(probes.add(read, key));
  probes.send(keys);
  for (std::size_t n = 0; n < all.size(); ++n) {
    if (probes.success(last[n]) != nullptr && has_value(probes.sample(reads[n], last[n]), read))
      return all[n];
  }
  return std::nullopt;
}

// The write that quotes the key's version, or else the write as it is.
std::string quoting_write(const TrialRuns& trials, const SystemKeys& keys, const RawReply& reply) {
  const std::string& read = keys.at("read");
  if (!request_field(keys.at("write"), "before").empty()) return keys.at("write");
  const std::vector<std::string> all = quoting_requests(keys.at("write"), read, reply);
  // A field that a gRPC request does not have is an input error, which ends the whole run.
  const std::size_t step = request_kind(read) == RequestProtocol::grpc ? 1 : all.size();
  for (std::size_t n = 0; n < all.size(); n += step) {
    if (auto found = first_overwrite(trials, keys, std::span(all).subspan(n, step))) return *found;
  }
  return keys.at("write");
}

// Keeps the candidates whose read returns what their write wrote.
void screen(const TrialRuns& trials, const SystemKeys& keys, std::vector<Candidate>& all) {
  Probes probes(trials, trials.cluster().nodes);
  TreeMap<std::string, std::pair<std::string, Id>> writes;
  for (const Candidate& each : all) {
    if (writes.contains(each.write)) continue;
    const std::string key = probes.new_key();
    writes[each.write] = {key, probes.add(each.write, key)};
  }
  probes.pause();
  std::vector<Id> reads;
  for (const Candidate& each : all)
    reads.push_back(probes.add(each.read, writes[each.write].first));
  const TrialRun run = probes.send(keys);
  std::vector<Candidate> kept;
  for (std::size_t n = 0; n < all.size(); ++n) {
    if (has_value(probes.sample(reads[n], writes[all[n].write].second), all[n].read))
      kept.push_back(all[n]);
  }
  // A wrong request may have ended the server or made it hang. Each then needs a run of its own.
  if (!kept.empty() || (run.ended.empty() && probes.is_answered(reads.back()))) all = kept;
}

SystemKeys keys_of(const TrialRuns& trials, const PortLooks& ports, const Candidate& candidate,
                   SystemKeys keys) {
  keys["write"] = candidate.write;
  keys["read"] = candidate.read;
  keys["value"] = trials.given("value");
  const auto port = ports.find(request_port(candidate.read));
  if (port != ports.end() && port->second.is_tls && trials.given("tls").empty())
    keys["tls"] = kAnyCertificate;
  return keys;
}

std::string with_siblings(const std::string& read) {
  std::vector<std::string> segments = split_at(request_field(read, "output"), "/");
  const auto index = algo::find(segments, "0");
  if (index == segments.end() || !segments.front().empty()) return read;
  *index = "*";
  return with_field(read, "output", '/' + join(std::span(segments).subspan(1), "/"));
}

// Returns whether the search is over.
bool settle(const TrialRuns& trials, SystemKeys keys, const Candidate& candidate,
            FoundRequests& out) {
  if (!candidate.read.empty()) {
    const Study found = study(trials, keys, candidate.read);
    // Given requests may have rules that cannot be derived, so they get their trial anyway.
    const bool is_given =
        candidate.read == trials.given("read") && candidate.write == trials.given("write");
    if (found.read.empty() && !is_given) return false;
    if (!found.read.empty()) keys["read"] = found.read;
    if (found.conflict) keys["write"] = quoting_write(trials, keys, *found.conflict);
    // If writes quote a version, a list of values has those that did not know of each other.
    if (!request_field(keys["write"], "before").empty() &&
        request_field(candidate.read, "output").empty())
      keys["read"] = with_siblings(keys["read"]);
  }
  std::string refusal;
  if (RequestFailures failures = try_write_and_read(trials, keys, refusal); !failures.empty()) {
    if (!out.stores_values && out.failures.empty()) out.failures = std::move(failures);
    return false;
  }
  // A request that only creates keys is kept until a later one also overwrites them.
  if (refusal.empty() || !out.stores_values) {
    out = {.keys = keys, .removes = candidate.removes, .stores_values = true};
    if (!refusal.empty()) out.failures["write"] = refusal;
  }
  return refusal.empty();
}

// Names the request too, unless the user has written it.
RequestFailures failures_of(const TrialRuns& trials, const SystemKeys& keys, bool is_guess) {
  std::string refusal;
  RequestFailures out = try_write_and_read(trials, keys, refusal);
  if (out.empty()) out["read"] = "it did not return the values of two different keys";
  algo::erase_if(out,
                 [&](const auto& each) { return is_guess && trials.given(each.first).empty(); });
  for (auto& [key, how] : out) {
    const std::string request = request_field(keys.at(key), "request");
    if (trials.given(key).empty() && !request.empty() && !request.starts_with("redis"))
      how = '`' + request + "`: " + how;
  }
  return out;
}

struct RemoveTrial {
  std::string request;
  std::string key;
  Id write = 0;
  Id remove = 0;
  Id read = 0;
};

// Tries `requests`, or else adds to `quoting` what may get past their conflicts.
bool try_removes(const TrialRuns& trials, const std::vector<std::string>& requests,
                 SystemKeys& keys, std::vector<std::string>& quoting) {
  constexpr int kChecksMax = 3;
  const std::string read = keys["read"];
  Probes probes(trials, trials.cluster().nodes);
  std::vector<RemoveTrial> all;
  for (const std::string& each : requests) all.push_back({each, probes.new_key()});
  for (RemoveTrial& each : all) each.write = probes.add(keys["write"], each.key);
  probes.pause();
  for (RemoveTrial& each : all) each.remove = probes.add(each.request, each.key);
  probes.pause();
  for (RemoveTrial& each : all) each.read = probes.add(read, each.key);
  const bool has_ended = !probes.send(keys).ended.empty();
  // A replica may lag, so even a key that is still there may have been deleted.
  std::ranges::stable_partition(all, [&](const RemoveTrial& each) {
    return !has_value(probes.sample(each.read, each.write), read);
  });
  int checks = 0;
  for (const RemoveTrial& each : all) {
    const ReadSample sample = probes.sample(each.read, each.write);
    if (quoting.empty() && probes.success(each.read) != nullptr &&
        request_field(each.request, "before").empty() &&
        algo::any_of(probes.replies(each.remove), is_conflict))
      quoting = quoting_requests(each.request, read, *probes.success(each.read));
    const bool may_work = algo::any_of(sample.replies, [&](const RawReply& reply) {
      return !has_value({sample.key, sample.values, {reply}}, read);
    });
    if (!has_ended && (probes.success(each.remove) == nullptr || !may_work)) continue;
    if (++checks > kChecksMax) break;
    SystemKeys tried = keys;
    tried["remove"] = each.request;
    if (request_field(trials.given("read"), "null-if").empty())
      tried["read"] = with_deleted(trials, read, sample);
    if (!try_remove(trials, tried).empty()) continue;
    keys = tried;
    return true;
  }
  return false;
}

}  // namespace
}  // namespace request_search

FoundRequests find_write_and_read(const TrialRuns& trials, const PortLooks& ports,
                                  std::vector<Candidate> candidates, const SystemKeys& known) {
  using namespace request_search;
  FoundRequests out;
  if (candidates.empty()) return out;
  const Candidate first = candidates.front();
  const auto keys_for = [&](const Candidate& each) { return keys_of(trials, ports, each, known); };
  const auto is_late = [&] {
    return out.has_given_up = !trials.has_time_for(trials.last_seconds());
  };
  while (!candidates.empty()) {
    // One run takes those that are alike.
    const Candidate next = candidates.front();
    const auto rest = std::ranges::stable_partition(candidates, [&](const Candidate& each) {
      return each.is_guess == next.is_guess && keys_for(each)["tls"] == keys_for(next)["tls"];
    });
    std::vector<Candidate> batch(candidates.begin(), rest.begin());
    candidates.erase(candidates.begin(), rest.begin());
    if (next.write != first.write && is_late()) break;
    if (batch.size() > 1) screen(trials, keys_for(next), batch);
    for (const Candidate& each : batch) {
      if (&each != &batch.front() && is_late()) break;
      if (settle(trials, keys_for(each), each, out)) return out;
    }
  }
  const bool is_expected =
      !first.is_guess || !trials.given("write").empty() || !trials.given("read").empty();
  if (!out.stores_values && out.failures.empty() && is_expected)
    out.failures = failures_of(trials, keys_for(first), first.is_guess);
  return out;
}

std::string find_remove(const TrialRuns& trials, const std::vector<std::string>& suggested,
                        SystemKeys& keys) {
  using namespace request_search;
  constexpr std::size_t kRequestsMax = 24;
  std::vector<std::string> all = suggested;
  for (const char* const key : {"read", "write"}) {
    for (std::string& each : related_requests(keys[key], Purpose::remove)) {
      // A write may have the placeholder of its `before`.
      const bool is_whole = request_field(keys[key], "before").empty();
      if (is_whole && algo::count(all, each) == 0) all.push_back(std::move(each));
    }
  }
  all.resize(std::min(all.size(), kRequestsMax));
  const std::string given = trials.given("remove");
  if (!given.empty()) all = {given};
  std::vector<std::string> quoting;
  std::vector<std::string> unused;
  if (!all.empty() && !keys["read"].empty() &&
      (try_removes(trials, all, keys, quoting) ||
       (!quoting.empty() && try_removes(trials, quoting, keys, unused))))
    return {};
  if (given.empty()) return {};
  keys["remove"] = given;
  std::string failure = try_remove(trials, keys);
  if (!failure.empty()) keys.erase("remove");
  return failure;
}

std::string with_reply_rules(const TrialRuns& trials, const SystemKeys& keys,
                             const std::string& read) {
  const std::string found = request_search::study(trials, keys, read).read;
  return found.empty() ? read : found;
}

}  // namespace rejoin::app
