// The kinds of statement that have a reason, a state or a number. Each type here is one kind.
//
// Kinds may be renumbered, because stored ones are only in the chunks of a campaign, which no other
// build accepts.
#pragma once

#include <cstdint>
#include <variant>

#include "model/records/interference.hpp"
#include "model/replication_facts.hpp"
#include "model/waiting.hpp"

namespace rejoin {

namespace how {

// The write that a cause follows, and the read that missed it.
enum class Write : std::uint8_t { acknowledged, unacknowledged, preloaded };
enum class Read : std::uint8_t { own_copy, one_copy, copies };
enum class Unknown : std::uint8_t { no_evidence, replay_diverged, stores_hidden };

// A replica never got the write, or lost it.
enum class Unsent : std::uint8_t { unexplained, not_owner, old_map };
enum class Arrival : std::uint8_t { maps_differed, twin, down, starting, ignored };
enum class Had : std::uint8_t { seen, stored, applied, repaired };
enum class Unsynced : std::uint8_t { at_crash, at_halt };
enum class Disk : std::uint8_t { wiped, restored };
enum class Removal : std::uint8_t { undone, dropped, deleted, collected };

// Another version won.
enum class Received : std::uint8_t { by_write, by_repair };
enum class Replaced : std::uint8_t { unexplained, by_leader, by_blind_copy, by_write, by_repair };
enum class Answer : std::uint8_t { other_value, not_found };
enum class Order : std::uint8_t { older, concurrent };
enum class Rule : std::uint8_t { incomparable, last_arrival, highest, conflict, siblings };
enum class Stamp : std::uint8_t { late, by_client, clock_behind, clock_set_back };
enum class Returned : std::uint8_t { first_try, any_try };
enum class Tombstone : std::uint8_t { never_kept, collected, dropped };
enum class AcceptedOld : std::uint8_t { by_write, by_repair };

// Nothing brought the write later.
enum class Absence : std::uint8_t { never_joined, removed };
enum class Repair : std::uint8_t { running, failed, missed };
enum class Omission : std::uint8_t { no_source, source_not_used, only_local_keys, incomplete };
enum class FullCopies : std::uint8_t { one, several };
enum class Hint : std::uint8_t { none, ended, lost, holder_down, pending };

// Members, leaders and operations.
enum class Elected : std::uint8_t { successor, again };
enum class Detector : std::uint8_t { too_few_checks, checks_succeed, only_suspected, slow, none };
enum class Outcome : std::uint8_t { timed_out, refused, slow };
enum class Down : std::uint8_t { for_a_time, still, restarted, halted };

// Circumstances, and other failures.
enum class InForce : std::uint8_t { at_write, at_time, afterwards };
enum class LastChange : std::uint8_t { key, log, none };
enum class Held : std::uint8_t { guaranteed, nothing_to_check, not_provoked };

enum class Stall : std::uint8_t;  // stall/stall.hpp

}  // namespace how

enum class PlainKind : std::uint16_t;  // link_kind.hpp

// A reason that the kernel or a protocol has given keeps its own type.
using LinkKind =
    std::variant<PlainKind, sim::DropReason, sim::InterferenceKind, fact::Waiting::For,
                 fact::FullCopyBegun::Reason, how::Write, how::Read, how::Unknown, how::Unsent,
                 how::Arrival, how::Had, how::Unsynced, how::Disk, how::Removal, how::Received,
                 how::Replaced, how::Answer, how::Order, how::Rule, how::Stamp, how::Returned,
                 how::Tombstone, how::AcceptedOld, how::Absence, how::Repair, how::Omission,
                 how::FullCopies, how::Hint, how::Elected, how::Detector, how::Outcome, how::Down,
                 how::InForce, how::LastChange, how::Held, how::Stall>;

}  // namespace rejoin
