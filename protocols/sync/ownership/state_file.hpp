// The file `state`: whether this node was a member before, and what of its store is whole.
//
// Invariants:
// 1. It is made with the disk of a founding member, and says so until its first process has read
//    it. A crash in that moment leaves it as it was: who reads it may be late all the same.
// 2. Any content but those below is reported, and counts as a member's, which costs a repair.
// 3. One replace is under way at a time; of what is to be written meanwhile the last counts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/node/component.hpp"
#include "protocols/sync/ownership/standing.hpp"

namespace rejoin::sync_detail {

inline constexpr std::string_view kFilePrefix = "sync";
inline constexpr std::string_view kStateFile = "state";
inline constexpr std::string_view kFounding = "founding";
inline constexpr std::string_view kReturned = "returned";
// And the life of the store, as a number. Then, unless it has held all partitions whole, a blank
// and a sign for each: `+` held, `-` not.
inline constexpr std::string_view kWhole = "whole ";

class StateFile {
 public:
  StateFile(SubEnv& env, NodeBus& bus) : env_(env), bus_(bus) {}

  void start();
  // What the disk says, when this was the reading of it.
  [[nodiscard]] std::optional<Turn> on_io(const IoDone& done);
  [[nodiscard]] bool is_idle() const { return io_ == Io::idle; }
  [[nodiscard]] bool is_read() const { return io_ != Io::reading; }

  // Nothing was lost of what the store held in this life of it: of each partition, whether it was
  // ever there whole.
  void vouch(std::uint64_t life, const std::vector<bool>& held);
  [[nodiscard]] bool vouches_for(std::uint64_t life, PartitionId partition) const;

 private:
  enum class Io : std::uint8_t { reading, idle, writing };

  [[nodiscard]] Turn read(const IoDone& done);
  void write(std::string content);

  SubEnv& env_;
  NodeBus& bus_;
  Io io_ = Io::reading;
  std::optional<std::string> next_;          // to be written when what is being written is
  std::optional<std::uint64_t> whole_life_;  // of the store, when it was whole
  std::string held_;                         // as in the file; empty: all partitions
};

}  // namespace rejoin::sync_detail
