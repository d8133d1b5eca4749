#include "sim/explore/campaign/ledger_format.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "model/campaign_record.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/explore/fuzz/migration.hpp"

namespace rejoin::sim {

namespace ledger_format {
namespace {

constexpr std::uint64_t kCurrentFormat = 2;
constexpr std::uint64_t kFormatWithoutCodes = 1;
constexpr const char* kTables[] = {
    R"(CREATE TABLE campaigns (id INTEGER PRIMARY KEY, key TEXT UNIQUE, started TEXT,
  scenario TEXT, flags TEXT, project_commit TEXT, subject TEXT, version TEXT, engine TEXT,
  seeds TEXT, state TEXT, stopped TEXT, chunks INTEGER, merged INTEGER DEFAULT 0,
  lost INTEGER DEFAULT 0, ran INTEGER DEFAULT 0, failed INTEGER DEFAULT 0, seconds REAL))",
    R"(CREATE TABLE chunks (campaign INTEGER, number INTEGER, file BLOB,
  PRIMARY KEY (campaign, number)))",
    "CREATE TABLE batches (campaign INTEGER, engine TEXT, name TEXT, chunks BLOB)",
    R"(CREATE TABLE failures (signature TEXT, campaign INTEGER, says TEXT, seeds INTEGER,
  PRIMARY KEY (signature, campaign)))",
    "CREATE TABLE turns (id INTEGER PRIMARY KEY, signature TEXT, campaign INTEGER, kind TEXT)"};

// Where several old signatures become one, it is open for as long as any of them is.
void upgrade_signatures(Database& database, const std::string& folder) {
  using enum FailureTurn::Kind;
  const auto failures = database.run("SELECT * FROM failures ORDER BY campaign, signature");
  const auto turns = database.run("SELECT signature, campaign, kind FROM turns ORDER BY id");
  TreeMap<std::string, std::string> slugs;  // the new one, by the old one
  for (const Findings::Saved& saved : Findings::saved_in(folder)) {
    slugs[std::filesystem::path(saved.file).parent_path().filename().string()] = saved.slug;
  }
  database.run("DELETE FROM failures");
  database.run("DELETE FROM turns");
  // One seed may have shown several of them, so the largest count is all that is certain.
  TreeMap<std::pair<std::string, std::uint64_t>, std::pair<std::string, std::uint64_t>> merged;
  for (const Database::Row& row : failures) {
    const auto signature = migrated_signature(row[0].text, row[2].text);
    const auto slug = slugs.try_emplace(row[0].text, signature ? to_slug(*signature) : row[0].text);
    auto& [says, seeds] = merged[{slug.first->second, row[1].number}];
    if (says.empty()) says = row[2].text;
    seeds = std::max(seeds, row[3].number);
  }
  for (const auto& [key, sighting] : merged) {
    database.run("INSERT INTO failures VALUES (?, ?, ?, ?)",
                 {key.first, key.second, sighting.first, sighting.second});
  }
  TreeMap<std::string, TreeSet<std::string>> open;  // old signatures, by the new one
  TreeSet<std::string> touched;                     // by the turns of one campaign
  TreeMap<std::string, bool> failed;                // after the last turn of each new signature
  for (std::size_t i = 0; i < turns.size(); ++i) {
    const std::string& old = turns[i][0].text;
    const std::uint64_t campaign = turns[i][1].number;
    const std::string& slug = slugs.try_emplace(old, old).first->second;
    touched.insert(slug);
    open[slug].erase(old);
    if (turns[i][2].text != to_name(fixed)) open[slug].insert(old);
    if (i + 1 < turns.size() && turns[i + 1][1].number == campaign) continue;
    for (const std::string& each : std::exchange(touched, {})) {
      const bool fails = !open[each].empty();
      const auto [last, is_new] = failed.try_emplace(each, fails);
      if (!is_new && std::exchange(last->second, fails) == fails) continue;
      const FailureTurn::Kind if_failing = is_new ? found : returned;
      database.run("INSERT INTO turns VALUES (NULL, ?, ?, ?)",
                   {each, campaign, to_name(fails ? if_failing : fixed)});
    }
  }
}

}  // namespace
}  // namespace ledger_format

bool open_ledger_tables(Database& database, const std::string& folder, LedgerAccess access) {
  const bool writes = access == LedgerAccess::write;
  const std::uint64_t format = database.number("PRAGMA user_version");
  // The file's name is not ours alone: IPython, for one, has a history.sqlite.
  const char* const ours =
      "SELECT count(*) FROM sqlite_master WHERE name IN ('campaigns', 'chunks', 'turns')";
  if (database.number(ours) != 3) {
    if (!writes) return false;
    if (database.number("SELECT count(*) FROM sqlite_master") != 0)
      database.fail("it is the database of another program");
    for (const char* table : ledger_format::kTables) database.run(table);
  } else if (format == ledger_format::kCurrentFormat) {
    return true;
  } else if (format == ledger_format::kFormatWithoutCodes) {
    if (!writes) {
      database.run("CREATE TEMP TABLE failures AS SELECT * FROM main.failures");
      database.run("CREATE TEMP TABLE turns (id INTEGER PRIMARY KEY, signature, campaign, kind)");
      database.run("INSERT INTO temp.turns SELECT * FROM main.turns");
    }
    ledger_format::upgrade_signatures(database, folder);
  } else {
    database.fail("it was written by another version of rejoin, in format " +
                  std::to_string(format));
  }
  const std::string mark = "PRAGMA user_version = " + std::to_string(ledger_format::kCurrentFormat);
  if (writes) database.run(mark.c_str());
  return !database.failure();
}

}  // namespace rejoin::sim
