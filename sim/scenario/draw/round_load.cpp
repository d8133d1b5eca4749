#include "sim/scenario/draw/round_load.hpp"

#include <algorithm>
#include <array>

#include "model/listing.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/nemesis/lengths.hpp"

namespace rejoin::sim {

namespace round_load {
namespace {

std::string through(NodeId via) {
  return via.is_none() ? "" : ", via: " + to_name(via);
}

std::string through_writer(const Nemesis& nemesis, NodeId via) {
  return through(nemesis.primary.is_none() ? via : nemesis.primary);
}

std::string percent(std::uint32_t ppm) {
  return to_text(ParamValue(Share{ppm}));
}

}  // namespace
}  // namespace round_load

void RoundLoad::fill(MonotonicTime at) {
  add(at, "write",
      "write: { keys: " + all_keys() + round_load::through_writer(nemesis_, {}) + " }");
  // A wrong `value` shows only in the reads of a client, which a node may refuse as not its own.
  add(at, "read", "read: key-1..key-" + std::to_string(std::min(nemesis_.keys, 24U)));
  add(at, "check", "wait: converged");
}

void RoundLoad::begin_round(std::uint32_t round) {
  round_ = round;
  steps_ = 0;
  deletes_ = nemesis_.deletes;
  next_key_ = static_cast<std::uint32_t>(below(nemesis_.keys));
}

void RoundLoad::burst(MonotonicTime at, NodeId via, bool conflicts) {
  if (has_reads()) return steady(at, 1s, via);
  // The key before the next one is the last of the previous burst.
  if (conflicts) next_key_ += nemesis_.keys - 1;
  const auto write = [&] {
    const std::string created = new_key();
    operate(at, "write", "keys: [" + created + ", " + take_keys(nemesis_.keys / 9) + ']', via);
  };
  const bool writes_first = below(2) == 0;
  if (writes_first) write();
  if (deletes_) operate(at, "delete", "keys: [" + take_keys(nemesis_.keys / 18) + ']', via);
  if (!writes_first) write();
}

void RoundLoad::trickle(MonotonicTime at, NodeId via) {
  if (has_reads()) return steady(at, 2s, via);
  constexpr std::array<Duration, 4> kLengths = {40ms, 300ms, 1500ms, 3s};
  const std::uint32_t count = std::max(nemesis_.keys / 4, 1U);
  const Duration pause =
      rounded_draw(kLengths[static_cast<std::size_t>(below(kLengths.size()))] / count);
  operate(at, "write", "keys: [" + take_keys(count) + "], every: " + rejoin::to_text(pause), via);
}

void RoundLoad::bulk(MonotonicTime at, NodeId via) {
  constexpr std::uint64_t kLongBytes = 100U << 10U;
  if (nemesis_.value_bytes == 0) return;
  has_long_values_ = true;
  const bool is_single = nemesis_.value_bytes > kLongBytes && below(2) == 0;
  const Size size{is_single ? nemesis_.value_bytes : std::min(nemesis_.value_bytes, kLongBytes)};
  add(at, "bulk",
      std::string("workload: { keys: long-1, mix: { write: 100% }, operations: ") +
          (is_single ? "1" : "24") + ", value-size: " + to_text(ParamValue(size)) +
          round_load::through_writer(nemesis_, via) + " }");
}

void RoundLoad::steady(MonotonicTime at, Duration length, NodeId via) {
  using round_load::percent;
  const std::uint32_t reads = has_reads() ? nemesis_.reads.ppm : 100'000;
  const std::uint32_t deletes = nemesis_.deletes ? 50'000 : 0;
  const std::string mix = "read: " + percent(reads) +
                          ", write: " + percent(1'000'000 - reads - deletes) +
                          (deletes == 0 ? "" : ", delete: " + percent(deletes));
  const char* const think = !has_reads()    ? "20ms..200ms"
                            : below(2) == 0 ? "2ms..20ms"
                                            : "10ms..100ms";
  add(at, "load",
      "workload: { keys: " + all_keys() + ", for: " + rejoin::to_text(length) + ", think: " +
          think + ", clients: " + std::to_string(std::min(schedule_.cluster.clients, 2U)) +
          ", mix: { " + mix + " }" + round_load::through(via) + " }");
}

void RoundLoad::end_round(MonotonicTime at) {
  // The run itself ends with this check.
  if (round_ == nemesis_.rounds && !has_reads()) return;
  add(at, "check", "wait: converged");
  // A system that starts slowly may have refused all the first reads.
  if (!has_reads() && round_ + 1 == nemesis_.rounds)
    add(at + 1ms, "read", "read: key-1..key-" + std::to_string(std::min(nemesis_.keys, 6U)));
  if (has_reads()) add(at, "read", "read: [" + all_keys() + (has_long_values_ ? ", long-1]" : "]"));
}

std::uint64_t RoundLoad::below(std::uint64_t bound) {
  return rejoin::below(draw(dice_.key("rounds.load", ++draws_)), bound);
}

std::string RoundLoad::take_keys(std::uint32_t count) {
  std::string out;
  for (std::uint32_t n = 0; n < std::max(count, 1U); ++n)
    append_item(out, "key-" + std::to_string(next_key_++ % nemesis_.keys + 1));
  return out;
}

std::string RoundLoad::new_key() {
  return "new-" + std::to_string(++new_keys_);
}

std::string RoundLoad::all_keys() const {
  return "key-1..key-" + std::to_string(nemesis_.keys);
}

// The clients take turns, so that one that waits for a dead node holds up few others.
void RoundLoad::operate(MonotonicTime at, const std::string& operation,
                        const std::string& arguments, NodeId via) {
  const ClientId client(++last_client_ % schedule_.cluster.clients + 1);
  add(at, operation,
      operation + ": { " + arguments + round_load::through_writer(nemesis_, via) +
          " }, client: " + to_name(client));
}

void RoundLoad::add(MonotonicTime at, const std::string& name, const std::string& action) {
  const std::string label =
      "round-" + std::to_string(round_) + '-' + name + '-' + std::to_string(++steps_);
  Problems none;
  const std::string text = "{ label: " + label + ", at: " + rejoin::to_text(at.time_since_epoch()) +
                           ", " + action + " }";
  out_.push_back({.at = at,
                  .label = label,
                  .step = parse_yaml("nemesis.rounds", text, none).value_or(Tree())});
}

}  // namespace rejoin::sim
