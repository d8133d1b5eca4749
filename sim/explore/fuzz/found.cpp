#include "sim/explore/fuzz/found.hpp"

#include <algorithm>
#include <string_view>

#include "model/text/strings.hpp"
#include "sim/explore/fuzz/migration.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::sim {

namespace found_section {
namespace {

const Tree& part(const Tree& map, std::string_view key) {
  static const Tree kAbsent;
  const Tree* const value = map.find(key);
  return value == nullptr ? kAbsent : *value;
}

std::uint32_t run_count(const Tree& count) {
  constexpr std::int64_t kRunsMax = 100'000;
  return static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(parse_integer(count.text).value_or(0), 0, kRunsMax));
}

void upgrade(const Tree& section, Found& out) {
  for (std::string* name : {&out.broke, &out.failure.what, &out.failure.shape}) {
    if (*name == "judged-by") *name = "checked-by";
  }
  if (section.find("rejoin") == nullptr) {
    out.simulation_version.clear();
  } else if (out.simulation_version.empty()) {
    out.simulation_version = "1";
  }
  const auto from_message = migrated_signature(out.slug, part(section, "says").text);
  if (!from_message) return;
  if (section.find("code") == nullptr) {
    out.failure = *from_message;
    out.slug = to_slug(out.failure);
  }
  // Older builds chose the symptom of a program by other rules.
  if (from_message->what == "programs-behave" && section.find("symptom-version") == nullptr)
    out.slug_without_symptom = to_slug(*from_message);
}

Found read(const Tree& file) {
  const Tree& section = part(file, "found");
  const auto text = [&section](std::string_view key) { return part(section, key).text; };
  Found out{.slug = text("signature"),
            .slug_without_symptom = {},
            .broke = text("broke"),
            .failure = {.what = text("broke"),
                        .role = {},
                        .shape = text("undecided"),
                        .code = text("code")},
            .scenario = text("scenario"),
            .seed = parse_number<std::uint64_t>(text("seed")),
            .is_minimal = text("minimal") == "true",
            .simulation_version = text("simulation-version"),
            .reseeded_runs = run_count(part(part(section, "reseeded"), "runs")),
            .reseeded_failures = run_count(part(part(section, "reseeded"), "failed")),
            .hashes = {},
            .incident = text("incident")};
  const Tree& ext4 = part(section, "on-ext4");
  if (const std::uint32_t runs = run_count(part(ext4, "runs")); runs != 0)
    out.on_ext4 = {.failed = run_count(part(ext4, "failed")), .runs = runs};
  for (const Tree& each : part(section, "hashes").items) {
    if (const std::size_t space = each.text.find(' '); space != std::string::npos)
      out.hashes[each.text.substr(space + 1)] = each.text.substr(0, space);
  }
  upgrade(section, out);
  return out;
}

}  // namespace
}  // namespace found_section

const Signature* Found::among(std::span<const Signature> signatures) const {
  for (const std::string* name : {&slug, &slug_without_symptom}) {
    for (const Signature& each : signatures) {
      if (is_saved_as(each, *name)) return &each;
    }
  }
  return nullptr;
}

void Found::put_first_in(RunRecord& record) const {
  record.saved_for = broke;
  if (slug.empty()) return;
  const std::vector<Signature> shown = signatures_of(record);
  if (const Signature* const own = among(shown)) put_first(*own, record);
}

Found found_of(const Scenario& saved) {
  return found_section::read(saved.tree());
}

Found found_in(const std::string& yaml) {
  Problems ignored;  // Loading the file as a scenario reports them.
  return found_section::read(parse_yaml("", yaml, ignored).value_or(Tree()));
}

}  // namespace rejoin::sim
