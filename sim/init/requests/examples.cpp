#include "sim/init/requests/examples.hpp"

#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/requests/curl_command.hpp"
#include "sim/init/requests/request_text.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::app {

namespace examples {
namespace {

// Whether it creates what the other commands use, as `PUT /db` does for `PUT /db/doc`.
bool is_setup(const CurlCommand& command, const std::vector<CurlCommand>& all) {
  const std::string path =
      '/' + std::string(trimmed(split_at(command.target, "?").front(), "/")) + '/';
  return is_any_of(command.method, {"PUT", "POST"}) && command.body.empty() &&
         command.parts.empty() && algo::any_of(all, [&](const CurlCommand& other) {
           return other.target.starts_with(path) && !other.body.empty();
         });
}

sim::Tree setup_step(const CurlCommand& command, const std::string& host) {
  std::vector<std::string> words = {"curl", "-fsS", "-X", command.method};
  for (const auto& [name, value] : command.headers)
    words.insert(words.end(), {"-H", name + ": " + value});
  if (command.is_https) words.emplace_back("-k");
  for (const auto& [name, file] : command.tls) {
    if (name == "cert" || name == "key") words.insert(words.end(), {"--" + name, file});
  }
  words.push_back(fmt::format("{}://{}:{}{}", command.is_https ? "https" : "http", host,
                              command.port, command.target));
  sim::Tree out = sim::make_map("run", {}, sim::make_scalar(quoted_words(words)));
  // A server may listen some time before it serves.
  out.set("retries", sim::make_scalar("30"));
  return out;
}

// Takes the headers that all commands have out of them, and returns them as lines.
std::string take_common_headers(std::vector<CurlCommand>& all) {
  std::string out;
  for (const auto& header : TreeMap(all.front().headers)) {
    const auto& [name, value] = header;
    const auto has_it = [&header](const CurlCommand& each) {
      return algo::count(each.headers, header) != 0;
    };
    if (name == "Content-Type" || !algo::all_of(all, has_it)) continue;
    append_item(out, name + ": " + value, "\n");
    for (CurlCommand& each : all) each.headers.erase(name);
  }
  return out;
}

}  // namespace
}  // namespace examples

tl::expected<Examples, std::string> read_examples(const std::vector<std::string>& commands,
                                                  const std::vector<sim::Override>& overrides,
                                                  const std::string& host) {
  Examples out;
  std::vector<CurlCommand> all;
  for (const std::string& each : commands) {
    const auto command = CurlCommand::parse(each);
    if (!command) return tl::unexpected("cannot use `" + each + "`: " + command.error());
    all.push_back(*command);
    out.ports.insert(command->port);
  }
  if (all.empty()) return out;
  const auto is_set = [&overrides](const std::string& path) {
    return algo::any_of(overrides, [&](const auto& each) { return each.path.starts_with(path); });
  };
  const auto set = [&out](const std::string& path, const sim::Tree& value) {
    out.settings.push_back({.path = path, .value = sim::print_flow(value)});
  };
  sim::Tree setup = sim::make_list({});
  sim::Tree tls = sim::make_map({});
  std::vector<CurlCommand> requests;
  for (const CurlCommand& each : all) {
    if (each.is_https != all.front().is_https)
      return tl::unexpected(std::string("some URLs have https and some do not"));
    for (const auto& [name, value] : each.tls) tls.set(name, sim::make_scalar(value));
    if (examples::is_setup(each, all)) {
      setup.items.push_back(examples::setup_step(each, host));
    } else {
      requests.push_back(each);
    }
  }
  if (tls.find("ca") != nullptr) tls.erase("verify");
  if (!tls.entries.empty() && !is_set("cluster.system.tls")) set("cluster.system.tls", tls);
  if (!setup.items.empty() && is_set("cluster.setup"))
    return tl::unexpected(
        std::string("a command only prepares the store; add it to cluster.setup"));
  if (!setup.items.empty()) set("cluster.setup", setup);
  if (!is_set("cluster.system.headers")) {
    if (const std::string lines = examples::take_common_headers(requests); !lines.empty())
      set("cluster.system.headers", sim::make_scalar(lines));
  }
  std::vector<ApiOperation> operations;
  for (const CurlCommand& each : requests) {
    const ApiOperation& operation = operations.emplace_back(each.operation());
    const Purpose purpose = operation.purpose().value_or(Purpose::write);
    if (choices_in({operation}, true).of(purpose).empty()) {
      return tl::unexpected(fmt::format("`{} {}` has no word that could be {}", each.method,
                                        each.target,
                                        purpose == Purpose::write ? "a key and a value" : "a key"));
    }
  }
  out.choices = choices_in(operations, true);
  return out;
}

}  // namespace rejoin::app
