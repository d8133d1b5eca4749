#include "sim/init/deployments/compose_storage.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"

namespace rejoin::app::deployments {

namespace {

// A service's use of a volume, or of a directory of the host.
struct VolumeUse {
  const Service* service;
  std::string target;
  bool is_writable;
  bool starts_empty;
};
using VolumeUses = TreeMap<std::string, std::vector<VolumeUse>>;  // by a description of the source

bool is_engine_socket(const std::string& path) {
  return is_any_of(base_name(path), {"docker.sock", "podman.sock", "containerd.sock"});
}

// Paths that describe the host's own kernel, devices or time zone.
bool is_of_host_system(const std::string& path) {
  return is_any_of(path, {"/", "/etc/localtime", "/etc/timezone", "/run", "/var/run"}) ||
         algo::any_of(Words{"/proc/", "/sys/", "/dev/", "/var/lib/docker/"},
                      [&](const auto& root) { return (path + '/').starts_with(root); });
}

// Files that only keep an empty directory in a repository do not count.
bool has_no_files(const std::string& directory) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error)) {
    if (!is_any_of(it->path().filename().string(), {".gitkeep", ".gitignore", ".keep"}))
      return false;
  }
  return !error;
}

std::string normal_target(const std::string& path) {
  const std::string normal = std::filesystem::path(path).lexically_normal();
  return '/' + std::string(trimmed(normal, "/"));
}

void read_bind(Service& service, const std::string& source, const std::string& target,
               bool is_writable, VolumeUses& uses, Notes& notes) {
  if (is_engine_socket(source)) return;  // See check_engine_sockets.
  const std::string path = scenario_path(source);
  std::error_code ignored;
  if (is_of_host_system(source) || std::filesystem::is_other(source, ignored)) {
    notes.add("The host's {} cannot be mounted: a node has its own kernel, devices and time zone.",
              source);
    return;
  }
  const bool exists = std::filesystem::exists(source, ignored);
  const bool is_directory = std::filesystem::is_directory(source, ignored);
  const bool is_missing_file =
      !exists && std::filesystem::path(target).has_extension() && !target.ends_with(".d");
  const bool starts_empty = !exists || (is_directory && has_no_files(source));
  const bool is_for_settings = target.starts_with("/etc/") || target.find("conf") != target.npos;
  if (is_missing_file || (!exists && (!is_writable || is_for_settings))) {
    notes.add(
        "There is no {} to mount, so nodes get an empty directory, as with Docker. If a script "
        "creates it, run that first.",
        path);
  }
  if (starts_empty) {
    service.volumes[target] = kStartsEmpty;
  } else if (!is_writable) {
    service.mounts[target] = path;
  } else {
    service.volumes[target] = path;
    if (is_directory) {
      notes.add(
          "Every run starts with the files that are in {} at the time, and never changes them. "
          "Remove any data that containers have left there.",
          path);
    }
  }
  if (is_directory || (!exists && !is_missing_file))
    uses[path].push_back({&service, target, is_writable, starts_empty});
}

void add_tmpfs(Service& service, const std::string& target, Notes& notes) {
  service.volumes[target] = kStartsEmpty;
  notes.add(
      "The tmpfs at {} becomes a volume that starts empty. Unlike a tmpfs, it keeps synced files "
      "across a restart, and has no size limit of its own.",
      target);
}

// `owner` is the service that declares the mount: another one for `volumes_from`.
void read_mount(const Json& model, const Json& mount, const std::string& owner, bool may_write,
                Service& service, VolumeUses& uses, Notes& notes) {
  const std::string type = text_field(mount, "type");
  const std::string source = text_field(mount, "source");
  const std::string target = normal_target(text_field(mount, "target"));
  const bool is_writable = may_write && field(mount, "read_only") != true;
  const Json& volume = field(field(model, "volumes"), source);
  const Json& driver = field(volume, "driver_opts");
  const std::string subpath = text_field(field(mount, "volume"), "subpath");
  if (type == "bind") {
    read_bind(service, source, target, is_writable, uses, notes);
  } else if (type == "tmpfs" || text_field(driver, "type") == "tmpfs") {
    add_tmpfs(service, target, notes);
  } else if (type != "volume") {
    notes.add("The mount of type `" + type + "` at " + target + " of {} is not honoured.",
              service.name);
  } else if (is_any_of("bind", split_at(text_field(driver, "o"), ","))) {
    const std::string device =
        text_field(driver, "device") + (subpath.empty() ? "" : '/' + subpath);
    read_bind(service, device, target, is_writable, uses, notes);
  } else {
    const bool copies = field(field(mount, "volume"), "nocopy") != true && subpath.empty();
    service.volumes[target] = copies ? kStartsFromImage : kStartsEmpty;
    if (!is_writable) notes.add("The read-only volume at {} can be written.", target);
    if (field(volume, "external") == true || !driver.empty() ||
        volume.contains("driver") != (field(volume, "driver") == "local")) {
      notes.add(
          "The content and driver of the volume {} are not available: it starts as a new one.",
          source);
    }
    // Each replica has its own anonymous volumes.
    if (source.empty() && owner == service.name && service.instances.size() > 1) return;
    const std::string name = source.empty() ? target + " of " + owner : source;
    uses["the volume " + name + (subpath.empty() ? "" : '/' + subpath)].push_back(
        {&service, target, is_writable, true});
  }
}

// `kind` is `configs` or `secrets`.
Outcome read_provided_files(const ComposeProject& project, const std::string& kind,
                            Service& service, Notes& notes) {
  for (const Json& use : field(project.model.at("services").at(service.name), kind)) {
    const std::string name = text_field(use, "source");
    const Json& definition = field(field(project.model, kind), name);
    const std::string variable = text_field(definition, "environment");
    const std::string given = use.value("target", name);
    const bool is_secret = kind == "secrets";
    const std::string target =
        normal_target(is_secret && !given.starts_with('/') ? "/run/secrets/" + given : given);
    const std::string what = (is_secret ? "the secret " : "the config ") + name;
    if (definition.contains("file")) {
      const std::string path = scenario_path(text_field(definition, "file"));
      service.mounts[target] = path;
      // That place makes it a secret, which reports do not show.
      if (is_secret && !target.starts_with("/run/secrets/"))
        service.mounts["/run/secrets/" + name] = path;
      std::error_code ignored;
      if (!std::filesystem::exists(path, ignored))
        notes.add("Create {} before a run: a config or secret is read from there.", path);
    } else if (project.dotenv_names.contains(variable)) {
      service.files[target] = scenario_text(variable_reference(variable));
    } else if (!variable.empty()) {
      return tl::unexpected(
          what + " comes from the variable " + variable +
          ", whose value a scenario does not copy: set it in `.env`, or use `file`");
    } else if (!is_secret && !text_field(definition, "content").empty()) {
      service.files[target] = scenario_text(text_field(definition, "content"));
    } else {
      notes.add("Nodes lack " + target + ", since " + what +
                " is external or empty. Add a file to `mounts`.");
    }
  }
  return {};
}

// The paths below the mount that the command and the variables name.
TreeSet<std::string> paths_below(const VolumeUse& use) {
  std::string text = join(use.service->command(), " ");
  for (const auto& [name, value] : use.service->environment) text += ' ' + value;
  TreeSet<std::string> out;
  for (const std::string& word : split_at(text, " \t\n=,;:'\"")) {
    if (word.starts_with(use.target + '/')) out.insert(word.substr(use.target.size()));
  }
  return out;
}

// Whether each user writes to paths that no other names.
bool is_divided(const std::vector<VolumeUse>& uses) {
  TreeSet<std::string> taken;
  return algo::all_of(uses, [&](const VolumeUse& use) {
    const TreeSet<std::string> own = paths_below(use);
    return use.is_writable && use.service->instances.size() == 1 && !own.empty() &&
           algo::all_of(own, [&](const auto& path) { return taken.insert(path).second; });
  });
}

bool is_for_logs(const VolumeUse& use) {
  return algo::any_of(split_at(use.target, "/"),
                      [](const auto& part) { return part == "log" || part == "logs"; });
}

Outcome check_sharing(const std::string& source, const std::vector<VolumeUse>& uses, Notes& notes) {
  Words names;
  for (const VolumeUse& use : uses) {
    for (const Instance& instance : use.service->instances) {
      if (!is_any_of(instance.title, names)) names.push_back(instance.title);
    }
  }
  if (names.size() < 2 || algo::none_of(uses, &VolumeUse::is_writable)) return {};
  // A directory that has files is usually mounted for them, without the `:ro` that it could have.
  if (!uses.front().starts_empty || algo::any_of(uses, is_for_logs) || is_divided(uses)) {
    notes.add("Each node has its own copy of {}, and does not see what others write there.",
              source);
    return {};
  }
  return tl::unexpected(
      join_words(names) + " share " + source +
      ", which starts empty and is writable, so they may exchange files through it, but simulated "
      "nodes share no disk. In another --compose file, give each its own volume, or mount files "
      "that you have made beforehand; --without leaves out a service that only makes or reads "
      "them");
}

}  // namespace

Outcome read_storage(const ComposeProject& project, std::vector<Service>& services, Notes& notes) {
  const Json& model = project.model;
  VolumeUses uses;
  for (Service& service : services) {
    const Json& definition = model.at("services").at(service.name);
    for (const Json& other : field(definition, "volumes_from")) {
      const Words parts = split_at(other.get<std::string>(), ":");
      notes.add("`volumes_from` gives {} only the mounts that the file lists, and not an image's.",
                service.name);
      for (const Json& mount : field(field(model.at("services"), parts.front()), "volumes"))
        read_mount(model, mount, parts.front(), parts.back() != "ro", service, uses, notes);
    }
    for (const Json& mount : field(definition, "volumes"))
      read_mount(model, mount, service.name, true, service, uses, notes);
    for (const Json& mount : field(definition, "tmpfs"))
      add_tmpfs(service, normal_target(split_at(mount.get<std::string>(), ":").front()), notes);
    for (const char* kind : {"configs", "secrets"}) {
      if (Outcome read = read_provided_files(project, kind, service, notes); !read) return read;
    }
  }
  for (const auto& [source, users] : uses) {
    if (Outcome safe = check_sharing(source, users, notes); !safe) return safe;
  }
  return {};
}

Outcome check_engine_sockets(const Json& model, const std::vector<Role>& roles, Notes& notes) {
  for (const Role& role : roles) {
    for (const Service* service : role.services) {
      const Json& definition = model.at("services").at(service->name);
      bool uses_engine = field(definition, "use_api_socket") == true;
      for (const Json& mount : field(definition, "volumes"))
        uses_engine = uses_engine || is_engine_socket(text_field(mount, "source"));
      if (!uses_engine) continue;
      if (&role == &roles.front()) {
        return tl::unexpected(
            "service " + service->name +
            " mounts the Docker socket, but a simulated node has no container "
            "engine. Remove the mount, or if this service is not the store, leave "
            "it out with --without " +
            service->name);
      }
      notes.add("The Docker socket is not available to {}. --without leaves a service out.",
                service->name);
    }
  }
  return {};
}

}  // namespace rejoin::app::deployments
