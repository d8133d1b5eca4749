#include "sim/init/requests/request_text.hpp"

#include "model/text/strings.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::app {

sim::Tree tree_of_setting(const std::string& text) {
  sim::Problems problems;
  if (text.starts_with("{ ") || text.starts_with('[') || text == "{}") {
    if (auto tree = sim::parse_yaml("init", "setting: " + text, problems); tree && problems.empty())
      return *tree->find("setting");
  }
  sim::Tree out = sim::make_scalar(text);
  out.quoted = text.find(' ') != std::string::npos;
  return out;
}

sim::Tree request_map(const std::string& request) {
  if (request.empty()) return sim::make_map({});
  sim::Tree tree = tree_of_setting(request);
  if (tree.is_map()) return tree;
  const bool is_command = !sim::is_request(request) && !request.starts_with(':');
  return sim::make_map(is_command ? "run" : "request", {}, std::move(tree));
}

std::string request_field(const std::string& request, std::string_view name) {
  const sim::Tree map = request_map(request);
  const sim::Tree* const value = map.find(name);
  return value == nullptr ? "" : value->is_scalar() ? value->text : sim::print_flow(*value);
}

std::string with_field(const std::string& request, std::string_view name, const sim::Tree& value) {
  sim::Tree map = request_map(request);
  value.is_scalar() && value.text.empty() ? map.erase(name) : map.set(name, value);
  const bool is_short = map.entries.size() == 1 && map.find("request") != nullptr;
  return is_short ? map.find("request")->text : sim::print_flow(map);
}

std::string with_field(const std::string& request, std::string_view name, const std::string& text) {
  return with_field(request, name, sim::make_scalar(text));
}

std::string with_header(const std::string& request, const std::string& name,
                        const std::string& value) {
  const sim::Tree map = request_map(request);
  sim::Tree headers = map.find("headers") == nullptr ? sim::make_map({}) : *map.find("headers");
  if (headers.is_map()) {
    headers.set(name, sim::make_scalar(value));
  } else {
    const auto lines = sim::one_or_many(headers);
    headers = sim::make_list({lines.begin(), lines.end()});
    headers.items.push_back(sim::make_scalar(name + ": " + value));
  }
  return with_field(request, "headers", headers);
}

RequestProtocol request_kind(const std::string& request) {
  const std::string text = request_field(request, "request");
  if (text.starts_with("redis ")) return RequestProtocol::redis;
  if (text.starts_with("grpc ")) return RequestProtocol::grpc;
  if (text.starts_with("s3 ")) return RequestProtocol::s3;
  if (sim::is_request(text)) return RequestProtocol::http;
  return request_field(request, "run").empty() ? RequestProtocol::none : RequestProtocol::command;
}

std::uint16_t request_port(const std::string& request) {
  const std::string text = request_field(request, "request");
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return 0;
  return parse_number<std::uint16_t>(split_at(text.substr(colon + 1), "/? ").front()).value_or(0);
}

}  // namespace rejoin::app
