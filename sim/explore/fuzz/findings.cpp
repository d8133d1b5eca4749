#include "sim/explore/fuzz/findings.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>
#include <tuple>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "model/release.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"
#include "sim/explore/fuzz/beside.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/fuzz/migration.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

// As a scenario file may hold it: in one line, UTF-8 and without control characters. A process
// that died may have said a lot more than a reader wants at the top of a file.
std::string in_one_line(std::string_view text) {
  constexpr std::size_t kMost = 1'000;
  while (!text.empty() && text.back() == '\n') text.remove_suffix(1);
  std::string out;
  for (std::size_t at = 0; at < text.size() && out.size() < kMost;) {
    const std::size_t length = utf8_length(text.substr(at));
    const bool is_control = length == 1 && (text[at] == 0x7F || (text[at] >= 0 && text[at] < 0x20));
    // U+0080 to U+009F are control characters, too.
    const bool is_late_control = length == 2 && text[at] == '\xC2' && text[at + 1] < '\xA0';
    if (is_control) {
      out += ' ';
    } else if (length == 0 || is_late_control) {
      out += '?';
    } else {
      out += text.substr(at, length);
    }
    at += std::max<std::size_t>(length, 1);
  }
  return out;
}

std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  for (const char c : in_one_line(text)) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

std::string dumped(const Json& json) {
  return escape_controls(json.dump(-1, ' ', false, Json::error_handler_t::replace));
}

// The lines of a timeline's step end before the next one begins: a comment goes behind the line
// that names it.
std::string with_notes(const std::string& yaml, const std::vector<StepNote>& notes) {
  TreeMap<std::string, std::string> what;
  for (const StepNote& note : notes) what[note.label] = note.what;
  std::istringstream in(yaml);
  std::string out;
  for (std::string line; std::getline(in, line); out += line + "\n") {
    const std::size_t at = line.find("label: ");
    if (at == std::string::npos) continue;
    const std::size_t begin = at + std::string_view("label: ").size();
    const std::string label = line.substr(begin, line.find_first_of(",} ", begin) - begin);
    const auto note = what.find(label);
    if (note != what.end()) line += "  # " + in_one_line(note->second);
  }
  return out;
}

// The smallest schedule in the folder of a signature; empty when there is none.
std::string smallest_saved(const std::string& folder) {
  std::error_code error;
  for (const char* name : {"/shrunk.yaml", "/schedule.yaml"}) {
    if (fs::exists(folder + name, error)) return folder + name;
  }
  return {};
}

}  // namespace

std::string failure_file(const Schedule& schedule, const FailureOrigin& from,
                         const std::vector<std::string>& summary,
                         const std::vector<StepNote>& notes, const Vocabulary* vocabulary) {
  Schedule plain = schedule;
  name_folders_from(from.folder, plain);
  plain.about.clear();
  // Unless it is an expectation that was missed.
  const bool expects = from.signature.what == "unmet" || from.keeps_expectations;
  if (!expects) plain.expect = plain.expect.only_gaps();
  for (Step& step : plain.timeline) {
    auto* operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr && !expects) operate->expect.reset();
  }
  std::string out = "# " + in_one_line(from.says);
  out += std::string_view(".!?").find(out.back()) == std::string_view::npos ? ".\n" : "\n";
  for (const std::string& line : summary) out += "# " + in_one_line(line) + "\n";
  std::string yaml =
      with_notes(vocabulary == nullptr ? to_yaml(plain) : to_short_yaml(plain, *vocabulary), notes);
  std::string found = "found:\n";
  found += "  signature: " + to_slug(from.signature) + "\n";
  if (from.signature.what == "programs-behave") found += "  symptom-version: 2\n";
  found += "  broke: " + from.signature.what + "\n";
  if (is_unknown(from.signature)) found += "  undecided: " + in_quotes(from.signature.shape) + "\n";
  if (!from.signature.code.empty()) found += "  code: " + in_quotes(from.signature.code) + "\n";
  if (!from.signature.role.empty()) found += "  role: " + from.signature.role + "\n";
  found += "  says: " + in_quotes(from.says) + "\n";
  found += "  scenario: " + in_quotes(from.file) + "\n";
  found += from.incident.empty() ? "  seed: " + std::to_string(from.seed) + "\n"
                                 : "  incident: " + in_quotes(from.incident) + "\n";
  if (!from.flags.empty()) found += "  flags: " + in_quotes(from.flags) + "\n";
  if (from.minimal) found += "  minimal: true\n";
  found += "  rejoin: " + from.version + "\n";
  found += "  simulation-version: " + std::to_string(kSimulationVersion) + "\n";
  if (const std::string place = path_in_repository(from.folder);
      !place.empty() && yaml.find("folder: ") != std::string::npos)
    found += "  directory: " + in_quotes(place) + "\n";
  if (!from.commit.empty()) found += "  commit: " + from.commit + "\n";
  if (!from.hashes.empty()) found += "  hashes:\n";
  for (const auto& [path, hash] : from.hashes) {
    found += "    - " + in_quotes(hash + ' ' + path) + "\n";
  }
  return out + yaml + found;
}

tl::expected<Findings, std::string> Findings::open(const std::string& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) {
    return tl::unexpected("cannot create directory `" + folder + "`: " + error.message());
  }
  const std::string probe = folder + "/.probe-" + std::to_string(::getpid());
  if (auto problem = os::write_atomically(probe, "x")) {
    return tl::unexpected(problem->replace(problem->find(probe), probe.size(), folder));
  }
  ::unlink(probe.c_str());
  return Findings(folder);
}

std::string Findings::folder_of(const Signature& signature) const {
  const auto assigned = assigned_.find(signature);
  return assigned != assigned_.end() ? assigned->second : folder_ + "/" + to_slug(signature);
}

void Findings::assign(const Signature& signature, std::string folder) {
  assigned_.insert_or_assign(signature, std::move(folder));
}

std::string without_settings(const std::string& slug) {
  const std::string before = slug.substr(0, slug.rfind(kSettingsMark));
  return is_slug(before) ? before : slug;
}

std::vector<Findings::Saved> Findings::saved_in(const std::string& folder) {
  std::vector<Saved> out;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    const std::string file = smallest_saved(entry.path().string());
    if (file.empty()) continue;
    const std::string found = is_slug(name) ? found_in(os::read_or_empty(file)).slug : "";
    out.push_back({.slug = is_slug(found) ? found : name, .file = file});
  }
  algo::stable_sort(out, {}, [](const Saved& each) { return std::tie(each.slug, each.file); });
  return out;
}

std::optional<std::string> Findings::save_schedule(const Signature& signature,
                                                   const std::string& yaml) {
  std::error_code error;
  fs::create_directories(folder_of(signature), error);
  return os::write_atomically(folder_of(signature) + "/schedule.yaml", escape_controls(yaml));
}

std::optional<std::string> Findings::save_shrunk(const Signature& signature,
                                                 const std::string& yaml,
                                                 const std::string& trace) {
  std::error_code error;
  fs::create_directories(folder_of(signature), error);
  // The trace first: a file that says that it was shrunk has one.
  if (auto problem = os::write_atomically(folder_of(signature) + "/trace.txt", trace))
    return problem;
  return os::write_atomically(folder_of(signature) + "/shrunk.yaml", escape_controls(yaml));
}

os::Descriptor Findings::lock() const {
  auto file = os::Descriptor::open(folder_ + "/.saving.lock", O_RDWR | O_CREAT);
  // A campaign that was suspended while it saved must not hold up the others for ever.
  constexpr int kTriesMax = 6000;
  constexpr ::useconds_t kPause = 10'000;
  for (int n = 0; n < kTriesMax && !file.lock(F_WRLCK, false); ++n) {
    if (errno != EAGAIN && errno != EACCES) break;
    ::usleep(kPause);
  }
  return file;
}

std::string Findings::file_of(const Signature& signature) const {
  return smallest_saved(folder_of(signature));
}

void Findings::set_aside(const Signature& signature) {
  const fs::path folder = folder_of(signature);
  std::error_code error;
  for (const char* name : {"shrunk", "schedule"}) {
    fs::rename(folder / (std::string(name) + ".yaml"), folder / (std::string(name) + ".old.yaml"),
               error);
  }
}

void Findings::remove_parts() {
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder_, error)) {
    std::error_code inner;
    for (const fs::directory_entry& file : fs::directory_iterator(entry.path(), inner)) {
      if (file.path().extension() == ".part") fs::remove(file.path(), inner);
    }
  }
}

// ---- The journal -----------------------------------------------------------------------------

tl::expected<Journal, std::string> Journal::open(const std::string& folder) {
  Journal out;
  out.path_ = folder + "/journal.jsonl";
  out.campaign_ = std::to_string(std::chrono::system_clock::now().time_since_epoch().count()) +
                  "-" + std::to_string(::getpid());
  out.file_ = os::Descriptor::open(out.path_, O_RDWR | O_CREAT | O_APPEND, 0644);
  if (!out.file_) return tl::unexpected(os::write_error(out.path_));
  out.alone_ = out.file_.lock(F_WRLCK, false);
  if (out.alone_) {
    out.read_unfinished();
    if (out.unfinished_.empty() && out.file_.clear()) out.ends_in_line_ = true;
  }
  // A file system without locks has one campaign at a time: there is nothing to be done about it.
  (void)out.file_.lock(F_RDLCK, true);
  if (!out.ends_in_line_) out.write("\n");
  return out;
}

// A line at a time: a journal of many seeds is longer than what is open in it. The file stays open,
// as closing it would give the lock back.
void Journal::read_unfinished() {
  constexpr std::size_t kAtOnce = 64 * 1024;
  TreeMap<std::pair<std::string, std::uint64_t>, std::string> open;  // the campaign that began it
  const auto take = [&open](const std::string& line) {
    // The last line may be half a line: whoever wrote it was killed.
    const Json entry = Json::parse(line, nullptr, false);
    if (!entry.is_object() || !entry.contains("scenario")) return;
    const auto text_of = [&entry](const char* key) {
      const bool is_text = entry.contains(key) && entry[key].is_string();
      return is_text ? entry[key].get<std::string>() : std::string();
    };
    const std::string scenario = text_of("scenario");
    const std::string campaign = text_of("campaign");
    if (entry.contains("begin") && entry["begin"].is_number_unsigned()) {
      open[{scenario, entry["begin"].get<std::uint64_t>()}] = campaign;
    } else if (entry.contains("end") && entry["end"].is_number_unsigned()) {
      open.erase({scenario, entry["end"].get<std::uint64_t>()});
    } else if (entry.contains("closed")) {
      algo::erase_if(open, [&](const auto& begun) {
        return begun.first.first == scenario && begun.second == campaign;
      });
    }
  };
  std::string rest;
  std::string chunk(kAtOnce, '\0');
  for (::ssize_t n = 0; (n = file_.read_some(chunk.data(), chunk.size())) > 0;) {
    rest.append(chunk, 0, static_cast<std::size_t>(n));
    std::size_t begin = 0;
    for (std::size_t end = rest.find('\n'); end != std::string::npos;
         end = rest.find('\n', begin)) {
      take(rest.substr(begin, end - begin));
      begin = end + 1;
    }
    rest.erase(0, begin);
  }
  ends_in_line_ = rest.empty();
  for (const auto& [begun, campaign] : open) unfinished_.push_back(begun);
}

std::vector<std::uint64_t> Journal::unfinished(const std::string& scenario) const {
  std::vector<std::uint64_t> out;
  for (const auto& [name, seed] : unfinished_) {
    if (name == scenario) out.push_back(seed);
  }
  return out;
}

void Journal::begin(const std::string& scenario, std::uint64_t seed) {
  write(dumped({{"scenario", scenario}, {"campaign", campaign_}, {"begin", seed}}) + "\n");
}

void Journal::end(const std::string& scenario, const Trial& trial) {
  Json line{{"scenario", scenario}, {"end", trial.seed}, {"verdict", to_name(trial.verdict)}};
  if (trial.failed()) line["signature"] = to_slug(trial.signatures.front());
  write(dumped(line) + "\n");
}

void Journal::close(const std::string& scenario) {
  write(dumped({{"scenario", scenario}, {"campaign", campaign_}, {"closed", true}}) + "\n");
}

// A line at a time, in one call: two campaigns may write to one journal.
void Journal::write(const std::string& line) {
  if (failure_) return;
  const ::ssize_t n = ::write(file_.get(), line.data(), line.size());
  if (n == static_cast<::ssize_t>(line.size())) return;
  if (n >= 0) errno = ENOSPC;  // a short write
  failure_ = os::write_error(path_);
}

}  // namespace rejoin::sim
