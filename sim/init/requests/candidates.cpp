#include "sim/init/requests/candidates.hpp"

#include <array>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/init/requests/request_text.hpp"

namespace rejoin::app {

namespace candidates {
namespace {

// `@` is the port. The plainest first; then those of known stores.
struct UsualForms {
  std::string_view write;
  std::string_view read;
};
constexpr auto kUsualForms = std::to_array<UsualForms>({
    {"PUT :@/{key} {value}", "GET :@/{key}"},
    {"PUT :@/kv/{key} {value}", "GET :@/kv/{key}"},
    {"POST :@/{key} {value}", "GET :@/{key}"},
    {"POST :@/kv/{key} {value}", "GET :@/kv/{key}"},
    {"PUT :@/keys/{key} {value}", "GET :@/keys/{key}"},
    {"PUT :@/key/{key} {value}", "GET :@/key/{key}"},
    {"PUT :@/v1/kv/{key} {value}", "GET :@/v1/kv/{key}?raw"},        // Consul
    {"PUT :@/v2/keys/{key}?value={value}", "GET :@/v2/keys/{key}"},  // etcd 2
    {R"(PUT :@/{key} {"value": "{value}"})", "GET :@/{key}"},
    {R"(PUT :@/kv/{key} {"value": "{value}"})", "GET :@/kv/{key}"},
    {R"(POST :@/kv {"key": "{key}", "value": "{value}"})", "GET :@/kv/{key}"},
    {R"(POST :@/set {"key": "{key}", "value": "{value}"})", "GET :@/get?key={key}"},
    {"POST :@/set?key={key}&value={value}", "GET :@/get?key={key}"},
    {"GET :@/set?key={key}&value={value}", "GET :@/get?key={key}"},
    {R"(POST :@/v1/put {"key": "{key}", "value": "{value}"})",
     R"(POST :@/v1/get {"key": "{key}"})"},
    {R"(POST :@/put {"key": "{key}", "value": "{value}"})", R"(POST :@/get {"key": "{key}"})"},
    {R"(POST :@/set {"key": "{key}", "value": "{value}"})", R"(POST :@/get {"key": "{key}"})"},
    {R"(POST :@/kv/set {"key": "{key}", "value": "{value}"})", "GET :@/kv/get?key={key}"},
    {R"(POST :@/key {"{key}": "{value}"})", "GET :@/key/{key}"},  // hraftd
});

void add_choices(const RequestChoices& choices, std::vector<Candidate>& out) {
  for (const std::string& write : choices.writes) {
    for (const std::string& read :
         choices.reads.empty() ? related_requests(write, Purpose::read) : choices.reads)
      out.push_back({write, read, choices.removes});
  }
}

// That of the first S3 request of --set.
std::string bucket_of(const TrialRuns& trials) {
  for (const std::string& key : request_keys()) {
    const std::vector<std::string> words =
        split_at(request_field(trials.given(key), "request"), " ");
    if (words.size() > 3 && words[0] == "s3") return split_at(trimmed(words[3], "/"), "/?").front();
  }
  return "rejoin";
}

void add_guesses(const TrialRuns& trials, std::uint16_t port, const PortLook& look,
                 const ProgramPaths& paths, std::vector<Candidate>& out) {
  const auto add = [&](std::string_view write, std::string_view read) {
    const std::string at = ':' + std::to_string(port);
    // Redis and S3 have only one usual way to ask, so their replies are worth showing.
    out.push_back({.write = replaced(std::string(write), ":@", at),
                   .read = replaced(std::string(read), ":@", at),
                   .is_guess = !look.is_redis && !look.is_s3});
  };
  if (look.is_redis) add("redis :@ SET {key} {value}", "redis :@ GET {key}");
  if (look.is_http && !trials.given("s3").empty()) {
    const std::string object = bucket_of(trials) + "/{key}";
    add("s3 :@ PUT " + object, "s3 :@ GET " + object);
  }
  if (!look.is_http || look.is_s3) return;
  for (const std::string& prefix : paths.prefixes) {
    const std::string target = " :@" + prefix + "{key}";
    add("PUT" + target + " {value}", "GET" + target);
    add("POST" + target + " {value}", "GET" + target);
    add("PUT" + target + R"( {"value": "{value}"})", "GET" + target);
  }
  for (const UsualForms& usual : kUsualForms) add(usual.write, usual.read);
}

std::vector<Candidate> found_in(const TrialRuns& trials, const PortLooks& ports,
                                const ProgramPaths& paths) {
  std::vector<Candidate> out;
  for (const auto& [port, look] : ports) {
    for (const RequestChoices& each : look.described) add_choices(each, out);
  }
  for (const auto& [port, look] : ports) add_guesses(trials, port, look, paths, out);
  algo::stable_sort(out, {}, &Candidate::is_guess);
  // A setting that no request uses would be an error.
  const auto ignores_setting = [&](const Candidate& each) {
    const auto is_given = [&trials](const char* key) { return !trials.given(key).empty(); };
    const RequestProtocol kind = request_kind(each.write);
    return (is_given("tls") && !ports.at(request_port(each.write)).is_tls) ||
           (is_given("proto") && kind != RequestProtocol::grpc) ||
           (is_given("s3") && kind != RequestProtocol::s3);
  };
  algo::erase_if(out, ignores_setting);
  // The other ports of an object store serve its console and its peers.
  if (algo::any_of(ports, [](const auto& each) { return each.second.is_s3; }))
    algo::erase_if(out, [](const Candidate& each) { return each.is_guess; });
  return out;
}

}  // namespace
}  // namespace candidates

std::vector<Candidate> candidates_for(const TrialRuns& trials, const PortLooks& ports,
                                      const RequestChoices& examples, const ProgramPaths& paths) {
  const std::string write = trials.given("write");
  const std::string read = trials.given("read");
  if (trials.has_client_program() || (!write.empty() && !read.empty()))
    return {{write, read, examples.removes}};
  std::vector<Candidate> all;
  RequestChoices known = examples;
  if (!write.empty()) known.writes = {write};
  candidates::add_choices(known, all);
  if (examples.writes.empty()) {
    for (Candidate& each : candidates::found_in(trials, ports, paths)) {
      if (!examples.removes.empty()) each.removes = examples.removes;
      for (const std::string& own : examples.reads)
        all.push_back({each.write, own, each.removes, each.is_guess});
      if (examples.reads.empty()) all.push_back(std::move(each));
    }
  }
  std::vector<Candidate> out;
  TreeSet<std::pair<std::string, std::string>> seen;
  for (Candidate& each : all) {
    if (!write.empty()) each.write = write;
    if (!read.empty()) each.read = read;
    if (seen.emplace(each.write, each.read).second) out.push_back(std::move(each));
  }
  return out;
}

}  // namespace rejoin::app
