#include "sim/app/outputs/kept_files.hpp"

#include <filesystem>

#include "model/input_error.hpp"
#include "model/system.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/explore/trial.hpp"
#include "sim/os/programs/file_keeper.hpp"

namespace rejoin::app {

std::optional<std::string> prepare_kept_files(const std::string& directory, const Job& job) {
  const SystemSpec* const system = spec_of(job.schedule(job.first_seed).cluster.system);
  if (system == nullptr || !system->is_program) {
    return error_text("--keep-files: the nodes of " + job.file + " have no file system",
                      "it applies to the systems `program` and `maelstrom`");
  }
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (!error && std::filesystem::is_empty(directory, error)) return std::nullopt;
  return error_text("--keep-files: `" + directory + "` " +
                        (error ? "cannot be used: " + error.message() : "is not empty"),
                    "name a new or empty directory");
}

sim::Work keeping_files(sim::Work work, std::string directory) {
  return [work = std::move(work), directory = std::move(directory)](ByteView task) {
    const std::string name = sim::name_of_run(task);
    if (name.empty()) return work(task);
    sim::FileKeeper keeper(directory + "/" + folder_name(name));
    std::error_code error;
    std::filesystem::create_directory(keeper.directory(), error);
    if (error) keeper.report(keeper.directory() + ": " + error.message());
    Bytes reply = work(task);
    if (!keeper.error().empty()) throw InputError("--keep-files: " + keeper.error());
    return reply;
  };
}

}  // namespace rejoin::app
