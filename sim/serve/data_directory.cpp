#include "sim/serve/data_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "sim/os/file.hpp"
#include "sim/serve/real_disk.hpp"

namespace rejoin::serve {

namespace {

namespace fs = std::filesystem;

std::string identity_of(const Plan& plan, NodeId node) {
  return fmt::format("format 1\n{}\n{}\n", to_name(node), plan.cluster);
}

// Empty if the directory is this node's.
std::string identity_problem(const std::string& path, const Plan& plan, NodeId node) {
  std::istringstream found(os::read_or_empty(path + "/IDENTITY"));
  if (found.str().empty()) return "`" + path + "` is not a data directory of `rejoin serve`";
  std::istringstream wanted(identity_of(plan, node));
  for (std::string is, should; std::getline(wanted, should); is.clear()) {
    std::getline(found, is);
    if (is != should)
      return fmt::format("`{}` has the data of {}, but this is {}", path, escape_line(is), should);
  }
  return {};
}

bool create(const std::string& path, const Plan& plan, NodeId node, bool founds) {
  std::vector<DiskFile> files;
  if (founds) {
    std::vector<Founder> founders;
    for (std::uint32_t n = 1; n <= plan.founders; ++n) founders.push_back({NodeId(n), Address(n)});
    files =
        Founding(plan.cluster_id(), founders, plan.options, nullptr, plan.layout).files_of(node);
  }
  const std::string part = path + "%new";
  std::error_code error;
  fs::remove_all(part, error);
  const auto write = [&part](const DiskFile& file) {
    return replace_file(part + "/" + escaped_file_name(file.name), file.content);
  };
  return fs::create_directory(part, error) && algo::all_of(files, write) &&
         replace_file(part + "/IDENTITY", as_bytes(identity_of(plan, node))) &&
         ::rename(part.c_str(), path.c_str()) == 0 && sync_directory_of(path);
}

bool create_durably(const fs::path& directory) {
  fs::path at;
  for (const fs::path& part : directory) {
    std::error_code error;
    at /= part;
    if (fs::create_directory(at, error) ? !sync_directory_of(at) : !fs::is_directory(at, error))
      return false;
  }
  return true;
}

}  // namespace

tl::expected<DataDirectory, std::string> open_data_directory(const Plan& plan, NodeId node) {
  if (!create_durably(plan.data)) return tl::unexpected(os::write_error(plan.data));
  const std::string path = fs::path(plan.data) / to_name(node);
  DataDirectory out{path, os::Descriptor::open(path + ".lock", O_RDWR | O_CREAT)};
  if (!out.lock) return tl::unexpected(os::write_error(path + ".lock"));
  if (::flock(out.lock.get(), LOCK_EX | LOCK_NB) != 0)
    return tl::unexpected("`" + path + "` is locked by another `rejoin serve`");
  std::error_code error;
  const bool founds = node.value <= plan.founders && !fs::exists(path + ".started", error);
  const bool is_new = !fs::exists(path, error) || fs::is_empty(path, error);
  if (is_new && !create(path, plan, node, founds)) return tl::unexpected(os::write_error(path));
  if (std::string wrong = identity_problem(path, plan, node); !wrong.empty())
    return tl::unexpected(std::move(wrong));
  // The clock keeps it rising even if the file is lost.
  const std::int64_t last = parse_integer(os::read_or_empty(path + ".started")).value_or(0);
  const std::int64_t seconds = std::chrono::system_clock::now().time_since_epoch() / 1s;
  out.generation = static_cast<std::uint64_t>(std::max(last + 1, seconds));
  if (!replace_file(path + ".started", as_bytes(std::to_string(out.generation))))
    return tl::unexpected(os::write_error(path + ".started"));
  return out;
}

}  // namespace rejoin::serve
