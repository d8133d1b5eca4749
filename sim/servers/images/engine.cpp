#include "sim/servers/images/engine.hpp"

#include <fcntl.h>

#include <csignal>

#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/os/subprocess.hpp"
#include "sim/servers/images/digest.hpp"

namespace rejoin::os::images {

namespace {

constexpr std::chrono::seconds kInspectLimit{30};
constexpr std::chrono::seconds kSaveLimit{1800};

std::string last_line_of(const Descriptor& output) {
  constexpr std::size_t kTailBytes = 1000;
  return split_at(trimmed(output.tail(kTailBytes), " .\r\n"), "\n").back();
}

// The error is the engine's last line, or else how it ended.
Result<> run_engine(const std::vector<std::string>& command, const Descriptor& output,
                    std::chrono::seconds limit) {
  const Descriptor errors = Descriptor::in_memory();
  Subprocess engine(command, {.input = kDevNull,
                              .output = output.get(),
                              .errors = errors.get(),
                              .parent_death_signal = SIGKILL});
  if (engine.start_error()) return tl::unexpected(engine.start_error().message());
  const auto status = engine.wait_for(limit);
  if (!status) return tl::unexpected("no answer in " + std::to_string(limit.count()) + " seconds");
  if (status->is_success()) return {};
  const std::string line = last_line_of(errors);
  return tl::unexpected(line.empty() ? status->text() : line);
}

}  // namespace

Result<EngineImage> inspect_image(const std::string& reference) {
  std::string puller;
  std::string answers;
  for (const std::string engine : {"docker", "podman"}) {
    if (!has_program(engine)) continue;
    const Descriptor output = Descriptor::in_memory();
    const auto ran = run_engine({engine, "image", "inspect", "--format", "{{.Id}}", reference},
                                output, kInspectLimit);
    std::string id = last_line_of(output);
    if (!id.starts_with(kDigestPrefix)) id.insert(0, kDigestPrefix);  // Podman leaves it out
    if (ran && is_digest(id)) return EngineImage{.engine = engine, .id = id};
    append_item(answers, engine + ": " + (ran ? "printed no image ID" : ran.error()), "; ");
    if (puller.empty()) puller = engine;
  }
  return tl::unexpected(
      "is missing (" + (answers.empty() ? "neither Docker nor Podman is installed" : answers) +
      "): get it with `" + (puller.empty() ? "docker" : puller) + " pull " + reference +
      "` or `docker compose build`, or name an archive from `skopeo copy docker://" + reference +
      " oci-archive:image.tar`");
}

Result<> save_image(const EngineImage& image, const std::string& file) {
  // A confined engine, such as Docker's snap, cannot open files in the cache itself.
  const Descriptor output = Descriptor::open(file, O_WRONLY | O_CREAT | O_EXCL, 0600);
  if (!output) return cache_failed(write_error(file));
  // By its ID, because a tag may move meanwhile.
  const std::vector<std::string> command = {image.engine, "image", "save", image.id};
  return run_engine(command, output, kSaveLimit).map_error([&](const std::string& reason) {
    return "cannot be exported (" + reason + "): check that `" + join(command, " ") +
           " > image.tar` works";
  });
}

}  // namespace rejoin::os::images
