// `--out` and `--open`: tables of formats, the flags that derive from them, and their writer.
//
// Invariants:
// 1. A format is one row in the table of its record type.
// 2. Files are opened and directories are made before anything runs, so that a bad path costs no
//    work. A file keeps its content until there is something to write, and a report
//    replaces it atomically where that is possible (OutputFile::replace).
// 3. Control characters are escaped in everything that is written, except binary formats.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "sim/app/cli/args.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/inputs/inputs.hpp"
#include "sim/app/outputs/output_file.hpp"

namespace rejoin::app {

struct FormatInfo {
  std::string_view name;
  // The default file name. `--out PATH` selects the first format with the extension of PATH.
  std::string_view file;
  std::string_view help;
  bool is_binary = false;
};
using FormatInfos = std::vector<FormatInfo>;

// Rows may share a name: a file that the user names gets the first, results/ gets them all.
template <class Record>
struct Format {
  FormatInfo info;
  std::string (*render)(const Record& record);  // null: written by Outputs::stream
};
template <class Record>
using Formats = std::vector<Format<Record>>;

template <class Record>
[[nodiscard]] FormatInfos infos_of(const Formats<Record>& formats, FormatInfos out = {}) {
  for (const Format<Record>& format : formats) {
    if (out.empty() || out.back().name != format.info.name) out.push_back(format.info);
  }
  return out;
}

struct OutRequest {
  FormatInfo format;
  std::string file{};  // `-` is standard output; empty: the default place
};
struct OutRequests {
  std::vector<OutRequest> all{};
  bool opens_page = false;

  // Null if the format was not requested.
  [[nodiscard]] const OutRequest* find(std::string_view format) const;
};

// --out and --open. `place` completes "Without a file, the report goes ...".
[[nodiscard]] Flags output_flags(const FormatInfos& formats,
                                 const std::string& place = "below results/");
// `needs_page` adds the format html, as --open does.
[[nodiscard]] OutRequests read_outputs(Args& args, const FormatInfos& formats,
                                       bool needs_page = false);

// Also reads `--format json`, as `--out json=-`.
[[nodiscard]] OutRequests read_outputs_and_format(Args& args, const FormatInfos& formats);

// The share of a command's results that a record holds.
struct OutputPart {
  bool to_named_files = true;
  std::optional<std::size_t> job = 0;  // whose directory below results/ gets it; none: no directory
  std::string suffix{};                // for the stem of the default file name: `-7`
};

class Outputs {
 public:
  struct Place {
    // Each job gets a new directory below results/.
    std::vector<Job> jobs{};
    std::string directory{};  // if not empty, it replaces those below results/
    bool truncates = false;   // at once, so that no stale report survives a killed process
    std::string name{};       // of the directory below results/, for a command without jobs
  };
  // The error is text for standard error. No file is opened if one of them is an input.
  [[nodiscard]] static tl::expected<Outputs, std::string> open(const OutRequests& requests,
                                                               const Inputs& inputs,
                                                               const Place& place);
  // Only that check, for a command that runs something before it opens its outputs.
  [[nodiscard]] static std::optional<std::string> conflict(const OutRequests& requests,
                                                           const Inputs& inputs,
                                                           const Place& place);

  // A report goes to standard output, in place of the usual one.
  [[nodiscard]] bool takes_standard_output() const;

  // Writes the record in each of these formats that was requested.
  template <class Record>
  void write(const Formats<Record>& formats, const Record& record, const OutputPart& part = {}) {
    for (Target& target : targets_) {
      if (target.file != nullptr ? !part.to_named_files : !part.job) continue;
      for (const Format<Record>& format : formats) {
        if (format.info.name != target.format || format.render == nullptr) continue;
        put(target, format.info, part, format.render(record));
        if (target.file != nullptr) break;
      }
    }
  }
  // For a format that is written piece by piece. Needs Place::directory.
  void stream(std::string_view format, std::string_view text);
  // Appends to a file that --out does not name.
  void append_to(const std::string& path, std::string_view text);

  // The first write that failed, as a sentence.
  [[nodiscard]] std::optional<std::string> failure() const;
  // Reports that failure, or else says where the results are and opens the page. False if
  // something could not be written.
  [[nodiscard]] bool finish() const;

 private:
  struct Target {
    std::string_view format;
    std::unique_ptr<OutputFile> file{};  // null: in the directories below results/
  };
  void put(Target& target, const FormatInfo& format, const OutputPart& part, std::string_view text);
  void note_error(const OutputFile& file);

  std::vector<Target> targets_;
  Words directories_;  // by job; empty if no target needs them
  bool opens_page_ = false;
  std::string page_;  // the first that was written to a file
  std::string failed_path_;
  int failed_errno_ = 0;
};

}  // namespace rejoin::app
