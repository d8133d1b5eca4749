#include "sim/init/deployments/compose_project.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/json_depth.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/deployments/cluster_tree.hpp"
#include "sim/init/deployments/compose_keys.hpp"
#include "sim/init/deployments/compose_names.hpp"
#include "sim/init/deployments/compose_storage.hpp"
#include "sim/init/deployments/grouping.hpp"
#include "sim/init/deployments/shell_line.hpp"

namespace rejoin::app::deployments {

namespace {

constexpr std::size_t kReplicasMax = 1000;

Words words_field(const Json& list, std::size_t first = 0) {
  Words out;
  for (std::size_t i = first; i < list.size(); ++i)
    out.push_back(scenario_text(list.at(i).get<std::string>()));
  return out;
}

std::size_t replicas_of(const Json& definition) {
  const std::string replicas = text_field(field(definition, "deploy"), "replicas");
  return parse_number<std::size_t>(replicas.empty() ? text_field(definition, "scale") : replicas)
      .value_or(1);
}

// Without `image`, Compose names a built image after the project and the service.
std::string image_of(const Json& model, const std::string& service) {
  const std::string image = text_field(model.at("services").at(service), "image");
  return image.empty() ? text_field(model, "name") + '-' + service : image;
}

std::string restart_of(const Json& definition, const std::string& name, Notes& notes) {
  const Json& policy = field(field(definition, "deploy"), "restart_policy");
  const std::string text = policy.is_null() ? text_field(definition, "restart")
                                            : policy.value("condition", std::string("any"));
  if (text.starts_with("on-failure:") || policy.contains("max_attempts"))
    notes.add("The limit on the number of restarts of {} is not honoured.", name);
  if (text.starts_with("on-failure")) return "on-failure";
  if (is_any_of(text, {"always", "unless-stopped", "any"})) return "always";
  if (!is_any_of(text, {"", "no", "none", "false"}))
    notes.add("The restart policy of {} is unknown, and is taken as `no`.", name);
  return {};
}

Words health_check_of(const Json& definition) {
  const Json& check = field(definition, "healthcheck");
  const Json& test = field(check, "test");
  if (field(check, "disable") == true || test.size() < 2) return {};
  const Words words = words_field(test, 1);
  return test.at(0) == "CMD-SHELL" ? Words{"/bin/sh", "-c", join(words, " ")} : words;
}

void read_ports(const Json& definition, Service& out) {
  Words ports;
  for (const Json& port : field(definition, "ports")) {
    if (text_field(port, "protocol") != "udp") ports.push_back(text_field(port, "target"));
  }
  for (const Json& port : field(definition, "expose"))
    ports.push_back(port.is_string() ? reports::replaced(port, "/tcp", "") : port.dump());
  for (const std::string& text : ports) {
    const auto port = parse_number<std::uint16_t>(text);
    if (port && algo::count(out.ports, *port) == 0) out.ports.push_back(*port);
  }
}

Service read_service(const Json& model, const std::string& name, Notes& notes) {
  const Json& definition = model.at("services").at(name);
  const Json& build = field(definition, "build");
  Service out;
  out.name = name;
  out.image = image_of(model, name);
  // The final slash keeps the name of the project's directory from being read as an image's.
  out.origin = definition.contains("image")
                   ? without_tag(out.image)
                   : text_field(build, "dockerfile") + ' ' + text_field(build, "target") + ' ' +
                         text_field(build, "context") + '/';
  out.instances.resize(replicas_of(definition));
  const Json& entrypoint = field(definition, "entrypoint");
  out.program = words_field(entrypoint);
  if (out.program == Words{""}) out.program.clear();
  // An empty entry point removes the image's, so that the command is the program.
  const bool is_cleared = entrypoint.is_array() && out.program.empty();
  (is_cleared ? out.program : out.arguments) = words_field(field(definition, "command"));
  if (is_cleared && out.program.empty())
    notes.add("The empty `entrypoint` of {} is not honoured without a `command`.", name);
  if (field(definition, "command").is_array() && out.command().empty() && !is_cleared)
    notes.add("The empty `command` of {} is not honoured: the image's own arguments are used.",
              name);
  out.workdir = text_field(definition, "working_dir");
  for (const auto& [variable, value] : field(definition, "environment").items()) {
    if (value.is_null()) {
      notes.add("No value is set for {}, which `environment` passes on.", variable);
    } else {
      out.environment[variable] = scenario_text(value.get<std::string>());
    }
  }
  out.env_files = env_files_of(definition);
  out.healthy = health_check_of(definition);
  out.restart = restart_of(definition, name, notes);
  const std::string limit =
      text_field(field(field(field(definition, "deploy"), "resources"), "limits"), "memory");
  out.memory_bytes =
      parse_number<std::uint64_t>(limit.empty() ? text_field(definition, "mem_limit") : limit)
          .value_or(0);
  read_ports(definition, out);
  return out;
}

void read_dependencies(const Json& model, std::vector<Service>& services, Notes& notes) {
  for (Service& service : services) {
    const Json& needs = field(model.at("services").at(service.name), "depends_on");
    for (const auto& need : needs.items()) {
      const auto other = algo::find(services, need.key(), &Service::name);
      if (other == services.end()) continue;  // It is left out, and a note says so.
      if (field(need.value(), "required") == false)
        notes.add("`required: false` is not honoured for {}: the dependency must start.",
                  service.name);
      const std::string condition = text_field(need.value(), "condition");
      std::string& awaited = service.start_after[other->name] = "started";
      if (condition == "service_completed_successfully") {
        awaited = "completed";
        other->is_one_shot = true;
      } else if (condition == "service_healthy") {
        awaited = "healthy";
      } else if (!condition.empty() && condition != "service_started") {
        notes.add("The condition `" + condition + "` of {} is unknown, and is taken as `started`.",
                  service.name);
      }
    }
  }
}

Outcome check_names(const std::string& flag, const Words& names, const Words& known,
                    const std::string& kind = "a service") {
  for (const std::string& name : names) {
    if (!is_any_of(name, known)) {
      return tl::unexpected(flag + ": `" + name + "` is not " + kind + "; there are " +
                            join_words(known));
    }
  }
  return {};
}

// The names under which a flag may replace the service's image, the most specific first.
Words names_for_flags(const Service& service, const Role& role) {
  return {service.name, role.name, service.image, without_tag(service.image),
          base_name(without_tag(service.image))};
}

// Fills in `$NAME` and `${NAME}` from the service's `environment`, as a shell in its container
// would.
tl::expected<Words, std::string> with_variables(Words program, const Service& service) {
  if (is_shell(program.front())) return program;
  for (std::string& word : program) {
    std::size_t at = 0;
    for (const std::string& name : mentioned_variables(word)) {
      const std::size_t braced = word.find("${" + name + '}', at);
      at = std::min(braced, word.find('$' + name, at));
      const auto value = service.environment.find(name);
      if (value == service.environment.end() || at == std::string::npos) {
        return tl::unexpected("the `environment` of " + service.name + " does not decide $" + name +
                              "; write its value, or use sh -c '...'");
      }
      word.replace(at, name.size() + (at == braced ? 3 : 1), value->second);
      at += value->second.size();
    }
  }
  return program;
}

// The program takes the place of the image's entry point.
void run_on_host(Service& service, Words program, Notes& notes) {
  Words words = service.command();
  if (words.empty()) {
    notes.add("The image's own command is not known, so --replace gives all arguments of {}.",
              service.name);
  }
  const std::string first = words.empty() ? "" : words.front();
  const std::string name = base_name(first);
  const std::string own = base_name(program.front());
  const auto contains_first = [&](const auto& mount) {
    return mount.second != kStartsEmpty && mount.second != kStartsFromImage &&
           (first == mount.first || first.starts_with(mount.first + '/'));
  };
  const bool is_script = name.ends_with(".sh") || !service.program.empty();
  const bool is_mounted =
      algo::any_of(service.mounts, contains_first) || algo::any_of(service.volumes, contains_first);
  const auto again = algo::find(program, name, base_name);
  // The programs of one package have a common prefix: redis-cli and redis-server, mongos and
  // mongod.
  const std::string image = base_name(without_tag(service.image));
  const bool is_plain = name.find('.') == std::string::npos;
  const std::string prefix = own.starts_with(image) ? image : own.substr(0, own.find('-') + 1);
  const bool is_sibling = is_plain && !prefix.empty() && name.starts_with(prefix) && name != image;
  if (!service.workdir.empty() && program.front().starts_with("./"))
    program.front().replace(0, 1, "/app");
  if (again != program.end() &&
      (again != program.begin() || !is_shell(name) || program.size() == 1)) {
    // `python3 kv.py` may replace an image whose command begins with both words.
    for (auto word = again; word != program.end() && !words.empty(); ++word) {
      if (base_name(*word) != base_name(words.front())) break;
      words.erase(words.begin());
    }
  } else if (is_shell(first) || (is_script && is_mounted)) {
    notes.add(
        "The command of {} is a script, which is kept and finds its programs on the host. If it "
        "does not find the one of --replace, change its path in the scenario.",
        service.name);
    program = std::exchange(words, {});
  } else if (is_sibling) {
    program = {program.front().substr(0, program.front().size() - own.size()) + name};
    notes.add("The command of {} names `" + name + "`, so that program of the host runs.",
              service.name);
    words.erase(words.begin());
  } else if (!service.program.empty() || (is_plain && name.starts_with(image)) ||
             first.find("bin/") != std::string::npos) {
    notes.add("`" + own + "` takes the place of `" + first + "` in the command of {}.",
              service.name);
    words.erase(words.begin());
  }
  if (!service.environment.empty() || !service.env_files.empty())
    notes.add("Variables that only the image's entry point reads have no effect on {}.",
              service.name);
  if (!service.healthy.empty())
    notes.add("Without an image, the health check of {} runs programs of the host.", service.name);
  service.image.clear();
  service.program = std::move(program);
  service.arguments = std::move(words);
}

// Returns the services that still need their builds.
tl::expected<Words, std::string> replace_images(const Json& model, const std::vector<Role>& roles,
                                                const ComposeOptions& options, Notes& notes) {
  TreeSet<std::string> known;
  TreeSet<std::string> shown;
  for (const Role& role : roles) {
    for (const Service* service : role.services) {
      const Words names = names_for_flags(*service, role);
      known.insert(names.begin(), names.end());
      shown.insert({service->name, role.name, service->image});
    }
  }
  for (const auto& [flag, values] :
       {std::pair("--replace", &options.programs), std::pair("--image", &options.images)}) {
    for (const auto& [name, value] : *values) {
      if (trimmed(value).empty())
        return tl::unexpected(flag + (' ' + name) + ": expected a value after `=`");
      if (known.contains(name)) continue;
      return tl::unexpected(
          check_names(flag, {name}, {shown.begin(), shown.end()}, "a service, role or image")
              .error());
    }
  }
  Words to_build;
  for (const Role& role : roles) {
    for (Service* service : role.services) {
      const Words names = names_for_flags(*service, role);
      const auto name = algo::find_if(names, [&](const std::string& each) {
        return options.programs.contains(each) || options.images.contains(each);
      });
      if (name == names.end()) {
        if (model.at("services").at(service->name).contains("build"))
          to_build.push_back(service->name);
      } else if (!options.programs.contains(*name)) {
        service->image = options.images.at(*name);
      } else if (options.images.contains(*name)) {
        return tl::unexpected("both --replace and --image name `" + *name + "`; give only one");
      } else if (const auto program = split_words(options.programs.at(*name));
                 program && !program->empty()) {
        const auto expanded = with_variables(*program, *service);
        if (!expanded) return tl::unexpected("--replace " + *name + ": " + expanded.error());
        run_on_host(*service, *expanded, notes);
      } else {
        return tl::unexpected("--replace " + *name + ": expected a command with closed quotes");
      }
    }
  }
  return to_build;
}

bool refers_to_dotenv(const Service& service) {
  std::string texts = join(service.command()) + join(service.healthy);
  for (const auto& [name, text] : service.environment) texts += text;
  for (const auto& [path, text] : service.files) texts += text;
  return texts.find("{env:") != std::string::npos;
}

// The services that become nodes, in the order of their nodes.
tl::expected<Words, std::string> chosen_services(const ComposeProject& project,
                                                 const ComposeOptions& options, Notes& notes) {
  Words all = project.inactive;
  Words out;
  for (const std::string& name : project.inactive) {
    if (options.left_out.contains(name)) continue;
    notes.add("Left out, since their profiles are not active: {}. COMPOSE_PROFILES enables them.",
              name);
  }
  for (const auto& [name, definition] : field(project.model, "services").items()) {
    all.push_back(name);
    if (options.left_out.contains(name)) {
      notes.add("Left out by --without, with the dependencies on them: {}.", name);
    } else if (replicas_of(definition) == 0) {
      notes.add("Left out, since they have no replicas: {}.", name);
    } else if (replicas_of(definition) > kReplicasMax) {
      return tl::unexpected("service " + name +
                            " has more than 1,000 replicas, which is the limit");
    } else if (!definition.contains("image") && !definition.contains("build")) {
      return tl::unexpected("service " + name + " has neither `image` nor `build`, so it cannot " +
                            "be a node; leave it out with --without " + name);
    } else {
      out.push_back(name);
    }
  }
  algo::stable_sort(out, is_earlier_name);
  Outcome known = check_names("--without", {options.left_out.begin(), options.left_out.end()}, all);
  if (known && out.empty())
    return tl::unexpected<std::string>("no service is left to run; expected a store");
  if (known)
    known = check_names("one-shot", {options.one_shot.begin(), options.one_shot.end()}, out);
  for (const auto& [role, members] : options.roles) {
    if (known) known = check_names("--role " + role, members, out, "a service that runs");
  }
  if (!known) return tl::unexpected(known.error());
  return out;
}

}  // namespace

const Json& field(const Json& object, const std::string& key) {
  static const Json kNull;
  return object.contains(key) ? object.at(key) : kNull;
}

std::string text_field(const Json& object, const std::string& key) {
  const Json& value = field(object, key);
  return value.is_null() ? "" : value.is_string() ? value.get<std::string>() : value.dump();
}

Words env_files_of(const Json& service) {
  Words out;
  for (const Json& file : field(service, "env_file")) {
    const std::string path = file.is_string() ? file.get<std::string>() : text_field(file, "path");
    std::error_code ignored;
    if (field(file, "required") != false || std::filesystem::exists(path, ignored))
      out.push_back(scenario_path(path));
  }
  return out;
}

tl::expected<Json, std::string> parse_compose_output(const std::string& text) {
  Json model;
  if (!find_deep_json(text))
    model = Json::parse(reports::replaced(text, "$$", "$"), nullptr, false);
  if (!model.is_object())
    return tl::unexpected<std::string>(
        "`config --format json` printed no JSON; it needs Compose 2 or newer");
  return model;
}

tl::expected<ConvertedProject, std::string> convert_compose(const ComposeProject& project,
                                                            const ComposeOptions& options,
                                                            Notes notes) {
  const Json& model = project.model;
  const auto names = chosen_services(project, options, notes);
  if (!names) return tl::unexpected(names.error());
  std::vector<Service> services;
  for (const std::string& name : *names) {
    services.push_back(read_service(model, name, notes));
    services.back().is_one_shot = options.one_shot.contains(name);
  }
  read_dependencies(model, services, notes);
  read_names(model, services, notes);
  if (const Outcome read = read_storage(project, services, notes); !read)
    return tl::unexpected(read.error());

  // The choice of the store matters most, so its note comes first.
  Notes choices;
  guess_one_shots(services, options.roles, notes);
  const auto roles =
      group_into_roles(services, options.roles,
                       "--role NAME=SERVICE,SERVICE changes that, the store first.", choices);
  if (!roles) return tl::unexpected(roles.error());
  if (const Outcome safe = check_engine_sockets(model, *roles, notes); !safe)
    return tl::unexpected(safe.error());
  if (const Outcome free = settle_addresses(model, *roles, notes); !free)
    return tl::unexpected(free.error());
  const auto to_build = replace_images(model, *roles, options, notes);
  if (!to_build) return tl::unexpected(to_build.error());
  for (Service& service : services) {
    if (refers_to_dotenv(service) || project.dotenv_readers.contains(service.name))
      service.dotenv = project.dotenv;
    if (service.is_one_shot && service.restart == "always") {
      service.restart = "on-failure";
      notes.add("The setup of {} is repeated only if it fails, despite `restart`.", service.name);
    }
  }
  note_other_keys(model, *names, notes);
  ConvertedProject out{cluster_of(*roles, notes), *to_build};
  const Words first = choices.sentences();
  out.imported.notes.insert(out.imported.notes.begin(), first.begin(), first.end());
  return out;
}

}  // namespace rejoin::app::deployments
