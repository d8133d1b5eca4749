#include "sim/explore/campaign/ledger.hpp"

#include <fcntl.h>

#include <filesystem>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"
#include "sim/explore/campaign/ledger_format.hpp"
#include "sim/explore/fuzz/findings.hpp"

namespace rejoin::sim {

namespace {

struct ::flock byte_of_campaign(std::uint64_t id) {
  struct ::flock out {};
  out.l_type = F_WRLCK;
  out.l_whence = SEEK_SET;
  out.l_start = static_cast<::off_t>(id);
  out.l_len = 1;
  return out;
}

// What a database says becomes a path only if it is a hash.
bool is_key(const std::string& text) {
  return !text.empty() && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

bool is_slug_of_unknown(const std::string& slug) {
  return is_slug(without_settings(slug)) && slug.substr(0, slug.rfind('-')) == kUnknownFinding;
}

}  // namespace

std::string chunk_folder(const std::string& folder, const std::string& key) {
  return folder + "/chunks/" + key;
}

CampaignLedger::CampaignLedger(const std::string& folder)
    : folder_(folder), database_(folder + "/" + kLedgerFile) {
  // Chunk files are removed after a commit, so that must survive a power failure. There is no
  // write-ahead log, which does not work on network file systems.
  database_.run("PRAGMA synchronous = EXTRA");
}

void CampaignLedger::open_lock(bool create) {
  const std::string file = folder_ + "/history.lock";
  if (!lock_) lock_ = os::Descriptor::open(file, O_RDWR | (create ? O_CREAT : 0));
  // Whoever may only read can still ask who holds a lock.
  if (!lock_) lock_ = os::Descriptor::open(file, O_RDONLY);
}

// ---- Campaigns ----

bool CampaignLedger::has_master(std::uint64_t id) const {
  struct ::flock byte = byte_of_campaign(id);
  return ::fcntl(lock_.get(), F_GETLK, &byte) == 0 && byte.l_type != F_UNLCK;
}

bool CampaignLedger::begin(const PastCampaign& campaign, const std::string& key) {
  engine_ = campaign.engine;
  database_.run("BEGIN IMMEDIATE");
  open_ledger_tables(database_, folder_, LedgerAccess::write);
  const auto rows = database_.run(
      "INSERT INTO campaigns (key, started, scenario, flags, project_commit, subject, version, "
      "engine, seeds, chunks, state) VALUES (nullif(?, ''), strftime('%Y-%m-%d %H:%M'), ?, ?, ?, "
      "?, ?, ?, ?, ?, 'running') ON CONFLICT (key) DO UPDATE SET engine = excluded.engine, "
      "state = 'running', stopped = '' RETURNING id, seconds",
      {key, campaign.scenario, campaign.flags, campaign.commit, campaign.subject, campaign.version,
       engine_, campaign.seeds, campaign.chunks});
  if (rows.empty()) return true;
  id_ = rows[0][0].number;
  seconds_before_ = rows[0][1].real;
  open_lock(true);
  struct ::flock byte = byte_of_campaign(id_);
  // On a file system without locks, nobody has one.
  const bool is_ours = ::fcntl(lock_.get(), F_SETLK, &byte) == 0 || !has_master(id_);
  database_.run(is_ours ? "COMMIT" : "ROLLBACK");
  return is_ours;
}

std::optional<std::uint64_t> CampaignLedger::unfinished_twin() {
  const std::uint64_t id = database_.number(
      "SELECT a.id FROM campaigns a JOIN campaigns b USING (seeds) WHERE b.id = ? "
      "AND a.id = b.id - 1 AND a.merged BETWEEN 1 AND a.chunks - 1 AND b.merged = 0",
      {id_});
  return id == 0 ? std::nullopt : std::optional(id);
}

void CampaignLedger::note_time(double seconds) {
  database_.run("UPDATE campaigns SET seconds = ? WHERE id = ?", {seconds_before_ + seconds, id_});
}

void CampaignLedger::note_seeds(std::uint64_t ran, std::uint64_t failed) {
  database_.run("UPDATE campaigns SET ran = ?, failed = ? WHERE id = ? AND chunks = 0",
                {ran, failed, id_});
}

void CampaignLedger::finish(CampaignRecord& record, const Project& project) {
  database_.run("BEGIN IMMEDIATE");
  note_time(record.seconds);
  note_seeds(record.ran, record.failed);
  record.seconds += seconds_before_;
  record.project_commit = project.commit;
  database_.run(
      "UPDATE campaigns SET state = iif(?1 = '', 'done', 'stopped'), stopped = ?1 WHERE id = ?2",
      {record.stopped, id_});
  enter_turns(record, project);
  if (!engine_.empty() && record.stopped.empty()) retire_campaigns();
  database_.run("COMMIT");
}

// A finished campaign is never resumed: code may change in ways that its key does not show. Nor is
// one that was stopped or killed in the seeds that this one has run to their end.
void CampaignLedger::retire_campaigns() {
  const auto unfinished = database_.run(
      "SELECT a.id, a.key FROM campaigns a JOIN campaigns b USING (seeds, scenario, flags) "
      "WHERE b.id = ? AND a.id < b.id AND a.chunks != 0 AND a.state IN ('stopped', 'running')",
      {id_});
  for (const Database::Row& row : unfinished) {
    if (has_master(row[0].number)) continue;
    database_.run("UPDATE campaigns SET state = 'superseded' WHERE id = ?", {row[0].number});
    std::error_code error;
    if (is_key(row[1].text)) std::filesystem::remove_all(chunk_folder(folder_, row[1].text), error);
  }
  database_.run("UPDATE campaigns SET key = NULL WHERE state IN ('done', 'superseded')");
  database_.run(
      "DELETE FROM chunks WHERE campaign IN (SELECT id FROM campaigns WHERE key IS NULL)");
}

// ---- Failures ----

void CampaignLedger::sight(const std::string& slug, const std::string& says, std::uint64_t seeds) {
  database_.run(
      "INSERT INTO failures VALUES (?, ?, ?, ?) ON CONFLICT (signature, campaign) "
      "DO UPDATE SET seeds = seeds + excluded.seeds",
      {slug, id_, says, seeds});
}

FailureHistory CampaignLedger::history_of(const std::string& slug) {
  using enum FailureTurn::Kind;
  FailureHistory out;
  const auto rows = database_.run(
      "SELECT kind, campaign, project_commit FROM turns JOIN campaigns ON campaigns.id = campaign "
      "WHERE signature = ? ORDER BY turns.id",
      {slug});
  for (const Database::Row& row : rows) {
    for (const FailureTurn::Kind kind : {found, fixed, returned}) {
      if (row[0].text == to_name(kind)) out.turns.push_back({kind, row[1].number, row[2].text});
    }
  }
  return out;
}

// Does nothing if the history already ends in that state.
void CampaignLedger::add_turn(const std::string& slug, std::uint64_t campaign, bool failing) {
  using enum FailureTurn::Kind;
  const FailureHistory before = history_of(slug);
  if (!before.turns.empty() && failing != before.is(fixed)) return;
  const FailureTurn::Kind if_failing = before.turns.empty() ? found : returned;
  database_.run("INSERT INTO turns VALUES (NULL, ?, ?, ?)",
                {slug, campaign, to_name(failing ? if_failing : fixed)});
}

void CampaignLedger::enter_turns(CampaignRecord& record, const Project& project) {
  using enum FailureTurn::Kind;
  TreeMap<std::string, bool> fails;  // by signature; absent: this campaign cannot tell
  TreeSet<std::string> file_passes;
  for (const FailureGroup& group : all_groups(record)) {
    fails[group.slug] = true;
    // Chunks do not know whether the slug needs a suffix for its settings.
    database_.run(
        "UPDATE OR REPLACE failures SET signature = ? WHERE signature = ? AND campaign = ?",
        {group.slug, without_settings(group.slug), id_});
    sight(group.slug, group.says, engine_.empty() ? group.count : 0);  // chunks have counted theirs
  }
  for (const ReplayedFailure& each : record.replayed) {
    if (each.outcome == ReplayedFailure::Outcome::fails ||
        (each.was_undecided && each.outcome == ReplayedFailure::Outcome::unknown)) {
      fails[each.slug] = true;
      sight(each.slug, each.says, 0);
    } else if (each.outcome == ReplayedFailure::Outcome::mended && !each.is_outdated) {
      fails.try_emplace(each.slug, false);
      file_passes.insert(each.slug);
    }
  }
  for (const auto& [slug, failing] : fails) {
    const FailureHistory before = history_of(slug);
    const bool is_new = before.turns.empty();
    const std::string last = is_new ? "" : before.turns.back().commit;
    // An old checkout neither fixes a failure nor brings it back. Undoing an edit may fix one.
    const bool is_undone = !failing && last.starts_with(project.commit + "+");
    if (!is_undone && project.is_before(last)) continue;
    if (failing && before.is(fixed) && file_passes.contains(slug) && !last.empty() &&
        last == project.commit) {
      // Other seeds show it at the very commit that seemed to fix it.
      database_.run("DELETE FROM turns WHERE id = (SELECT max(id) FROM turns WHERE signature = ?)",
                    {slug});
    } else {
      add_turn(slug, id_, failing);
    }
    if (!is_new) record.history[slug] = history_of(slug);
  }
}

ProjectHistory CampaignLedger::read() {
  ProjectHistory out{.folder = folder_};
  database_.run("BEGIN");
  if (!open_ledger_tables(database_, folder_, LedgerAccess::read)) {
    database_.run("ROLLBACK");
    return out;
  }
  open_lock(false);
  TreeMap<std::string, std::string> files;
  for (const Findings::Saved& saved : Findings::saved_in(folder_)) {
    files.try_emplace(saved.slug, saved.file);
  }
  const auto campaigns = database_.run(
      "SELECT id, started, scenario, flags, project_commit, subject, version, engine, seeds, "
      "state, stopped, chunks, merged, lost, ran, failed, seconds FROM campaigns ORDER BY id");
  for (const Database::Row& row : campaigns) {
    const bool killed = row[9].text == "running" && !has_master(row[0].number);
    out.campaigns.push_back({.id = row[0].number,
                             .started = row[1].text,
                             .scenario = row[2].text,
                             .flags = row[3].text,
                             .commit = row[4].text,
                             .subject = row[5].text,
                             .version = row[6].text,
                             .engine = row[7].text,
                             .seeds = row[8].text,
                             .state = killed ? "killed" : row[9].text,
                             .stopped = row[10].text,
                             .chunks = row[11].number,
                             .merged = row[12].number,
                             .lost = row[13].number,
                             .ran = row[14].number,
                             .failed = row[15].number,
                             .seconds = row[16].real});
  }
  for (const Database::Row& row : database_.run("SELECT * FROM failures ORDER BY 1, 2")) {
    const std::string& slug = row[0].text;
    if (out.failures.empty() || out.failures.back().slug != slug) {
      out.failures.push_back({.slug = slug,
                              .file = files[slug],
                              .history = history_of(slug),
                              .is_undecided = is_slug_of_unknown(slug)});
    }
    out.failures.back().says = row[2].text;
    out.failures.back().seeds[row[1].number] = row[3].number;
  }
  database_.run("ROLLBACK");
  algo::stable_sort(out.failures, {}, [](const PastFailure& each) {
    return std::pair(each.history.is(FailureTurn::Kind::fixed), !each.history.has_returned());
  });
  return out;
}

// ---- Chunks ----

void CampaignLedger::merge(const std::vector<Arrival>& chunks) {
  database_.run("BEGIN IMMEDIATE");
  for (const Arrival& each : chunks) {
    if (database_.number("INSERT OR IGNORE INTO chunks VALUES (?, ?, ?) RETURNING 1",
                         {id_, each.number, as_bytes(each.file)}) == 0) {
      continue;
    }
    database_.run(
        "UPDATE campaigns SET merged = merged + 1, ran = ran + ?, failed = failed + ? WHERE id = ?",
        {each.tally.ran, each.tally.failing.size(), id_});
    for (const SeedTally::Failure& way : each.tally.failures) {
      sight(to_slug(way.signature), way.first.says_of(way.signature), way.count);
    }
  }
  database_.run("COMMIT");
}

std::vector<std::uint64_t> CampaignLedger::merged() {
  std::vector<std::uint64_t> out;
  for (const auto& row : database_.run("SELECT number FROM chunks WHERE campaign = ?", {id_})) {
    out.push_back(row[0].number);
  }
  return out;
}

std::string CampaignLedger::chunk(std::uint64_t number) {
  auto rows =
      database_.run("SELECT file FROM chunks WHERE campaign = ? AND number = ?", {id_, number});
  return rows.empty() ? "" : std::move(rows[0][0].text);
}

void CampaignLedger::forget_chunks() {
  seconds_before_ = 0;
  database_.run("BEGIN IMMEDIATE");
  database_.run("DELETE FROM chunks WHERE campaign = ?", {id_});
  database_.run("UPDATE failures SET seeds = 0 WHERE campaign = ?", {id_});
  database_.run("UPDATE campaigns SET merged = 0, lost = 0, ran = 0, failed = 0 WHERE id = ?",
                {id_});
  database_.run("COMMIT");
}

std::vector<ChunkBatch> CampaignLedger::batches() {
  using Numbers = std::vector<std::uint64_t>;
  std::vector<ChunkBatch> out;
  for (const auto& row : database_.run(
           "SELECT name, chunks FROM batches WHERE campaign = ? AND engine = ?", {id_, engine_})) {
    out.push_back({row[0].text, decode<Numbers>(as_bytes(row[1].text)).value_or(Numbers{})});
  }
  return out;
}

void CampaignLedger::add_batch(const ChunkBatch& batch) {
  const Bytes chunks = encode(batch.chunks);
  database_.run("INSERT INTO batches VALUES (?, ?, ?, ?)",
                {id_, engine_, batch.name, ByteView(chunks)});
}

void CampaignLedger::end_batch(const std::string& name, std::uint64_t lost) {
  database_.run("BEGIN IMMEDIATE");
  database_.run("DELETE FROM batches WHERE name = ?", {name});
  database_.run("UPDATE campaigns SET lost = lost + ? WHERE id = ?", {lost, id_});
  database_.run("COMMIT");
}

}  // namespace rejoin::sim
