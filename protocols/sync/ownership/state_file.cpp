#include "protocols/sync/ownership/state_file.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/params.hpp"

namespace rejoin::sync_detail {

namespace {

constexpr IoToken kReadState{1};
constexpr IoToken kWriteState{2};

constexpr char kHeld = '+';
constexpr char kNotHeld = '-';

struct Whole {
  std::uint64_t life = 0;
  std::string held;
};

std::optional<Whole> whole(std::string_view content) {
  if (!content.starts_with(kWhole)) return std::nullopt;
  content.remove_prefix(kWhole.size());
  const std::size_t blank = std::min(content.find(' '), content.size());
  const auto life = parse_integer(content.substr(0, blank));
  if (!life || *life < 0) return std::nullopt;
  content.remove_prefix(std::min(blank + 1, content.size()));
  if (content.find_first_not_of("+-") != std::string_view::npos) return std::nullopt;
  return Whole{.life = static_cast<std::uint64_t>(*life), .held = std::string(content)};
}

}  // namespace

void StateFile::start() {
  env_.read(kStateFile, kReadState);
}

std::optional<Turn> StateFile::on_io(const IoDone& done) {
  if (done.token == kWriteState) {
    bus_.audit(io_ == Io::writing, "one replacement of the sync state is under way at a time",
               AUDIT_VALUES(io_));
    io_ = Io::idle;
    if (done.status != IoStatus::ok) {
      env_.halt_with(HaltCode::disk_failed, "the sync state could not be written");
    } else if (next_) {
      write(*std::exchange(next_, std::nullopt));
    }
    return std::nullopt;
  }
  if (done.token != kReadState || is_read()) return std::nullopt;
  if (done.status == IoStatus::failed) {
    env_.halt_with(HaltCode::disk_failed, "the sync state could not be read");
    return std::nullopt;
  }
  io_ = Io::idle;
  return read(done);
}

Turn StateFile::read(const IoDone& done) {
  if (done.status == IoStatus::not_found) {
    write(std::string(kReturned));
    return Turn::empty;
  }
  const std::string content(done.data.begin(), done.data.end());
  if (auto said = whole(content)) {
    whole_life_ = said->life;
    held_ = std::move(said->held);
  }
  if (whole_life_ || content == kReturned) return Turn::was_here;
  write(std::string(kReturned));
  if (content == kFounding) return Turn::first_start;
  // It is replaced whole, so no crash explains this.
  bus_.publish(
      fact::StorageCorrupt{.file = "sync.state",
                           .offset = 0,
                           .what = "not founding, returned or whole with a number: repairing"});
  return Turn::was_here;
}

void StateFile::vouch(std::uint64_t life, const std::vector<bool>& held) {
  std::string signs;
  if (algo::find(held, false) != held.end()) {
    for (const bool each : held) signs.push_back(each ? kHeld : kNotHeld);
  }
  if (whole_life_ == life && held_ == signs) return;
  whole_life_ = life;
  held_ = std::move(signs);
  write(std::string(kWhole) + std::to_string(life) + (held_.empty() ? "" : " " + held_));
}

bool StateFile::vouches_for(std::uint64_t life, PartitionId partition) const {
  if (whole_life_ != life) return false;
  return held_.empty() || (partition.value < held_.size() && held_[partition.value] == kHeld);
}

void StateFile::write(std::string content) {
  if (io_ == Io::writing) {
    next_ = std::move(content);
    return;
  }
  io_ = Io::writing;
  env_.replace(kStateFile, as_bytes(content), kWriteState);
}

}  // namespace rejoin::sync_detail
