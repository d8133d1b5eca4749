#include "sim/app/outputs/outputs.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/app/outputs/results_folder.hpp"

namespace rejoin::app {

namespace {

namespace fs = std::filesystem;

// `FORMAT`, `FORMAT=FILE`, or a file whose extension selects the format.
std::optional<OutRequest> read_out_word(Args& args, const FormatInfos& formats,
                                        const std::string& word) {
  const std::size_t equals = word.find('=');
  const bool has_file = equals != std::string::npos;
  const std::string name = word.substr(0, equals);
  const auto named = algo::find(formats, name, &FormatInfo::name);
  if (named != formats.end()) {
    if (has_file && equals + 1 == word.size()) {
      args.reject("--out", word, "names no file",
                  fmt::format("as in --out {0}=FILE, or --out {0}", name));
    }
    return OutRequest{.format = *named, .file = has_file ? word.substr(equals + 1) : ""};
  }
  const std::string hint = hint_of(name, names_of(formats), "formats");
  // A path may contain `=`: results/fuzz/x/sync=none/page.html.
  if (name.find_first_of(has_file ? "/" : "/.") == std::string::npos) {
    args.fail("--out: there is no format `" + name + "`", hint);
    return std::nullopt;
  }
  for (const FormatInfo& format : formats) {
    const std::string extension = fs::path(format.file).extension();
    if (word.ends_with(extension) || (word.ends_with(".htm") && extension == ".html")) {
      return OutRequest{.format = format, .file = word};
    }
  }
  args.reject("--out", word, "has no known extension", "--out FORMAT=" + word + "; " + hint);
  return std::nullopt;
}

void add_request(Args& args, OutRequests& requests, const OutRequest& request) {
  const std::string& file = request.file;
  for (const OutRequest& other : requests.all) {
    if (other.file != file || (file.empty() && other.format.name != request.format.name)) continue;
    const std::string where = file.empty()  ? "in the default place"
                              : file == "-" ? "on standard output"
                                            : "in `" + file + "`";
    args.fail(fmt::format("--out: two reports {}: {} and {}", where, other.format.name,
                          request.format.name));
  }
  if (file == "-" && find_flag(args.flags(), "--format") != nullptr) {
    args.forbid({"--format"},
                fmt::format("and --out {}=- both write to standard output", request.format.name));
  }
  requests.all.push_back(request);
}

// Empty if the report goes to a new directory below results/.
std::string path_of(const OutRequest& request, const Outputs::Place& place) {
  if (!request.file.empty() || place.directory.empty()) return request.file;
  return place.directory + "/" + std::string(request.format.file);
}

}  // namespace

const OutRequest* OutRequests::find(std::string_view format) const {
  const auto found = algo::find(all, format, [](auto& each) { return each.format.name; });
  return found == all.end() ? nullptr : &*found;
}

Flags output_flags(const FormatInfos& formats, const std::string& place) {
  const std::string help = "Also write a report: " + join_words(names_of(formats), "or") +
                           ". A file name alone selects the format by its extension, as in --out "
                           "page.html. FORMAT=- writes to standard output. Without a file, the "
                           "report goes " +
                           place;
  const auto complete = [formats](Completion& line) {
    line.paths = "files";
    if (line.word.find('=') != std::string::npos) return;
    for (const FormatInfo& format : formats) line.candidates.emplace_back(format.name, format.help);
  };
  return in_group(FlagGroup::reports,
                  {Flag{"--out", "FORMAT[=FILE]", help}.repeatable().completed_by(complete),
                   {"--open", "", "Write the HTML report and open it in a browser"}});
}

OutRequests read_outputs(Args& args, const FormatInfos& formats, bool needs_page) {
  OutRequests out{.opens_page = args.has("--open")};
  for (const std::string& word : args.all("--out")) {
    if (const auto request = read_out_word(args, formats, word)) add_request(args, out, *request);
  }
  const OutRequest* const page = out.find("html");
  if (page == nullptr && (needs_page || out.opens_page)) {
    if (const auto request = read_out_word(args, formats, "html")) out.all.push_back(*request);
  } else if (out.opens_page && page->file == "-") {
    args.fail("--open cannot show a page that goes to standard output",
              "--out html=FILE, or --out html");
  }
  return out;
}

OutRequests read_outputs_and_format(Args& args, const FormatInfos& formats) {
  OutRequests out = read_outputs(args, formats);
  if (args.choice("--format") == "json")
    out.all.push_back(read_out_word(args, formats, "json=-").value());
  return out;
}

std::optional<std::string> Outputs::conflict(const OutRequests& requests, const Inputs& inputs,
                                             const Place& place) {
  for (const OutRequest& request : requests.all) {
    if (request.file == "-") continue;
    if (auto found = inputs.conflict("--out", path_of(request, place))) return found;
  }
  const char* const summary = std::getenv("GITHUB_STEP_SUMMARY");
  if (summary == nullptr || requests.find("github") == nullptr) return std::nullopt;
  return inputs.conflict("GITHUB_STEP_SUMMARY", summary);
}

tl::expected<Outputs, std::string> Outputs::open(const OutRequests& requests, const Inputs& inputs,
                                                 const Place& place) {
  if (auto found = conflict(requests, inputs, place)) return tl::unexpected(*found);
  Outputs out;
  out.opens_page_ = requests.opens_page;
  bool needs_directories = false;
  for (const OutRequest& request : requests.all) {
    Target& target = out.targets_.emplace_back(Target{.format = request.format.name});
    const std::string path = path_of(request, place);
    if (path.empty()) {
      needs_directories = true;
      continue;
    }
    using Mode = OutputFile::Mode;
    const Mode at_once = request.format.name == "jsonl" ? Mode::share : Mode::truncate;
    target.file =
        std::make_unique<OutputFile>(path, place.truncates ? at_once : Mode::replace_on_write);
    const int error = target.file->error();
    if (error != 0) return tl::unexpected(cannot_text("write", path, error));
  }
  if (!needs_directories) return out;
  Words names;
  for (const Job& job : place.jobs)
    names.push_back(job.scenario.name() + (job.incident.empty() ? "" : "." + job.incident));
  if (!place.name.empty()) names.push_back(place.name);
  for (const std::string& name : names) {
    auto directory = make_results_folder(name);
    if (!directory) return tl::unexpected(directory.error());
    out.directories_.push_back(*std::move(directory));
  }
  return out;
}

bool Outputs::takes_standard_output() const {
  return algo::any_of(targets_, [](const Target& target) {
    return target.file != nullptr && target.file->path() == "-";
  });
}

void Outputs::note_error(const OutputFile& file) {
  if (file.error() == 0 || failed_errno_ != 0) return;
  failed_path_ = file.path();
  failed_errno_ = file.error();
}

void Outputs::put(Target& target, const FormatInfo& format, const OutputPart& part,
                  std::string_view text) {
  std::optional<OutputFile> in_directory;
  if (target.file == nullptr) {
    if (target.format == "csv" && text.empty()) return;
    const std::string path = directories_.at(*part.job) + "/" + std::string(format.file);
    in_directory.emplace(std::string(path).insert(path.rfind('.'), part.suffix));
    in_directory->set_binary(format.is_binary);
    in_directory->write(text);  // the directory is new, and `latest` does not point to it yet
  } else {
    target.file->set_binary(format.is_binary);
    target.file->replace(text);
  }
  const OutputFile& file = in_directory ? *in_directory : *target.file;
  note_error(file);
  if (target.format == "html" && page_.empty() && file.path() != "-") page_ = file.path();
}

void Outputs::stream(std::string_view format, std::string_view text) {
  for (Target& target : targets_) {
    if (target.format != format) continue;
    target.file->write(text);
    note_error(*target.file);
  }
}

void Outputs::append_to(const std::string& path, std::string_view text) {
  OutputFile file(path, OutputFile::Mode::append);
  file.write(text);
  note_error(file);
}

std::optional<std::string> Outputs::failure() const {
  if (failed_errno_ == 0) return std::nullopt;
  return "cannot write `" + failed_path_ + "`: " + std::strerror(failed_errno_);
}

bool Outputs::finish() const {
  if (failed_errno_ != 0) {
    print_error(cannot_text("write", failed_path_, failed_errno_));
    return false;
  }
  for (const std::string& directory : directories_) {
    const auto wrong = point_latest_at(directory);
    print_error(wrong.value_or("results are in " + directory + "/\n"));
    if (wrong) return false;
  }
  if (opens_page_ && !page_.empty()) print_error(open_page(page_));
  return true;
}

}  // namespace rejoin::app
