#include "sim/app/search/spread_flags.hpp"

#include <filesystem>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/campaign/master.hpp"

namespace rejoin::app {

namespace {

// The API server checks the names and the quantities.
TreeMap<std::string, std::string> read_resources(Args& args, const std::string& flag) {
  TreeMap<std::string, std::string> out;
  args.forbid_empty({flag});
  for (const std::string& item : args.list(flag)) {
    const std::size_t at = item.find('=');
    if (at == std::string::npos || at == 0 || at + 1 == item.size()) {
      args.reject(flag, item, "is not RESOURCE=AMOUNT", flag + " memory=2Gi,cpu=2");
    }
    out[item.substr(0, at)] = item.substr(at + 1);
  }
  return out;
}

void read_pods(Args& args, sim::EngineOptions& engine) {
  const std::string volume = args.text("--volume");
  const std::size_t colon = volume.find(':');
  engine.image = args.text("--image");
  engine.claim = volume.substr(0, colon);
  if (engine.image.empty() || engine.claim.empty()) {
    args.fail("--on kubernetes needs --image and --volume",
              "--image IMAGE --volume CLAIM, where the claim holds the current directory");
  }
  const std::string mount = colon == std::string::npos ? "." : volume.substr(colon + 1);
  std::error_code error;
  engine.mount = std::filesystem::canonical(mount, error).string();
  if (error) {
    args.fail("--volume: there is no directory `" + mount + "`",
              "CLAIM:DIR, where DIR is the mount point of the volume on this machine");
  }
  engine.requests = read_resources(args, "--requests");
  engine.limits = read_resources(args, "--limits");
  engine.restricted = args.choice("--pod-security") == "restricted";
}

}  // namespace

Flags spread_flags(const std::string& units, const std::string& default_size) {
  const Words backends = sim::engine_names();
  return in_group(
      FlagGroup::distributed,
      Flags{Flag{"--on", "BACKEND",
                 "Run the " + units + " in chunks on " + join_words(backends, "or") +
                     "; the same command resumes. -j then applies to each chunk and defaults to 1"}
                .with_choices(backends),
            {"--chunk-size", "N", "Put N " + units + " in a chunk (default: " + default_size + ")"},
            {"--tasks", "N", "Run at most N chunks at a time"},
            {"--attempts", "N", "Submit a chunk at most N times", "3"},
            Flag{"--backend-arg", "VALUE",
                 "Pass this to sbatch, kubectl or parallel, as in --backend-arg=--partition=long"}
                .with_alias("--engine-arg")
                .repeatable(),
            {"--image", "IMAGE", "The container image for Kubernetes"},
            {"--volume", "CLAIM[:DIR]",
             "The volume that pods share with this machine, and where it is mounted here "
             "(default: the current directory)"},
            Flag{"--requests", "RESOURCE=AMOUNT,...",
                 "The resource requests of each pod, as in memory=2Gi (default: cpu=N for -j N)"}
                .repeatable(),
            Flag{"--limits", "RESOURCE=AMOUNT,...",
                 "The resource limits of each pod, as in memory=4Gi"}
                .repeatable(),
            Flag{"--pod-security", "LEVEL",
                 "restricted, or unconfined to drop the seccomp profile, which real programs need "
                 "for exact replays",
                 "restricted"}
                .with_choices({"restricted", "unconfined"})});
}

std::optional<Spread> read_spread(Args& args, std::uint32_t jobs) {
  constexpr std::uint64_t kAttemptsMax = 100;
  constexpr std::uint64_t kSizeMax = 1'000'000;  // a chunk must fit a blob of SQLite
  const Words pod_flags = {"--image", "--volume", "--requests", "--limits", "--pod-security"};
  if (!args.has("--on")) {
    for (const Words& flags :
         {{"--chunk-size", "--attempts", "--tasks", "--backend-arg"}, pod_flags}) {
      args.forbid(flags, "needs --on", "--on " + join_words(sim::engine_names(), "or"));
    }
    return std::nullopt;
  }
  Spread out{.engine = {.name = args.choice("--on"), .arguments = args.all("--backend-arg")},
             .chunk_size = args.number("--chunk-size", 1, kSizeMax),
             .attempts = args.number("--attempts", 1, kAttemptsMax),
             .restart = args.has("--restart")};
  out.engine.tasks_max = args.number("--tasks", 1, sim::kChunksMax);
  out.engine.cores = args.text("--jobs").empty() ? 1 : jobs;
  if (out.engine.name == "kubernetes") {
    read_pods(args, out.engine);
  } else {
    args.forbid(pod_flags, "is only for --on kubernetes");
  }
  return out;
}

}  // namespace rejoin::app
