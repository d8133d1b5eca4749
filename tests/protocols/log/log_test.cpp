#include "protocols/log/log.hpp"

#include <doctest/doctest.h>

#include <optional>

#include "protocols/log/recovery.hpp"
#include "tests/support/hand_env.hpp"

namespace rejoin::wal::log_test {
namespace {

struct Numbers {
  struct Entry {
    std::uint64_t number = 0;  // 0: a head or a mark
    std::uint64_t synced = 0;
    REJOIN_FIELDS(number, synced)
  };
  static constexpr FileKind kKind = FileKind::log;
  static Entry mark(std::uint64_t n) { return {.synced = n}; }
  static bool is_mark(const Entry& entry) { return entry.number == 0; }
  static bool is_known(const Entry& /*entry*/) { return true; }
  static std::uint64_t synced(const Entry& entry) { return entry.synced; }
};
constexpr std::size_t kEntryBytes = kFrameHeadBytes + 2;

// A log whose first replace is under way.
struct Rig {
  Rig() {
    Writer head;
    write_frame(head, FileKind::log, 0, Numbers::mark(0));
    log.replace(head.view(), 0, IoToken(1));
  }
  void complete() { log.complete(env.complete().token); }
  [[nodiscard]] const Bytes& file() const { return disk.at("log").content; }

  HandDisk disk;
  HandEnv env{disk, Address(1)};
  Log<Numbers> log{env, "log"};
};

struct ReadBack {
  explicit ReadBack(ByteView file) {
    LogReader<Numbers> reader(FileKind::log, file);
    REQUIRE(reader.next().has_value());
    damage = reader.replay(0, 0, [this](const Numbers::Entry& entry, std::uint64_t number) {
      last = number;
      return entry.number == number;
    });
  }
  std::uint64_t last = 0;
  std::optional<Damage> damage;
};

// Head, entries 1 and 2, their mark, and entry 3, which is not synced.
Bytes two_of_three_synced() {
  Rig rig;
  rig.complete();
  rig.log.stage(Numbers::Entry{1});
  rig.log.stage(Numbers::Entry{2});
  rig.log.sync(2, IoToken(2));
  rig.complete();
  rig.log.append({3});
  REQUIRE(rig.file().size() == 5 * kEntryBytes);
  return rig.file();
}

TEST_CASE("what is appended during a replace follows the new content") {
  Rig rig;
  rig.log.append({1});
  rig.complete();
  CHECK(ReadBack(rig.file()).last == 1);
  CHECK(rig.log.size_bytes() == rig.file().size());
  CHECK(rig.log.synced() == 0);
}

TEST_CASE("a sync does not vouch for what is appended while it is under way") {
  Rig rig;
  rig.complete();
  rig.log.append({1});
  rig.log.sync(1, IoToken(2));
  rig.log.append({2});
  rig.complete();
  CHECK(rig.log.synced() == 1);
  Bytes file = rig.file();
  file[2 * kEntryBytes] ^= 1U;
  CHECK(ReadBack(file).damage.value().torn);
}

TEST_CASE("a flipped bit is corruption in a synced entry, and a torn tail behind those") {
  for (std::size_t at = kEntryBytes; at < 5 * kEntryBytes; ++at) {
    Bytes file = two_of_three_synced();
    file[at] ^= 1U;
    const Damage damage = ReadBack(file).damage.value();
    CHECK(damage.offset == at - at % kEntryBytes);
    CHECK(damage.torn == (at >= 3 * kEntryBytes));
  }
}

TEST_CASE("a file that ends in the middle of a mark has lost nothing") {
  const Bytes file = two_of_three_synced();
  CHECK_FALSE(ReadBack(ByteView(file).first(4 * kEntryBytes - 1)).damage.has_value());
  CHECK(ReadBack(ByteView(file).first(5 * kEntryBytes - 1)).damage.value().torn);
}

TEST_CASE("a gap in the numbers, or a mark ahead of the entries, is corruption") {
  for (const Numbers::Entry& entry : {Numbers::Entry{2}, Numbers::mark(1)}) {
    Rig rig;
    rig.complete();
    rig.log.append(entry);
    const Damage damage = ReadBack(rig.file()).damage.value();
    CHECK(damage.what == "entry out of place at byte 10 of 20");
    CHECK_FALSE(damage.torn);
  }
}

TEST_CASE("a frame reads only in its own file and at its own place") {
  const Bytes file = two_of_three_synced();
  CHECK(read_frame(FileKind::log, file, kEntryBytes).has_value());
  CHECK_FALSE(read_frame(FileKind::hints, file, kEntryBytes).has_value());
  CHECK_FALSE(read_frame(FileKind::log, ByteView(file).subspan(kEntryBytes), 0).has_value());
}

}  // namespace
}  // namespace rejoin::wal::log_test
