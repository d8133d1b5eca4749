// The kinds of statement that need no further reason or state. link_families.hpp has the others.
// model/text/link_phrases.cpp has the name and the sentence of each, which also shows the members
// of CauseLink that it uses.
#pragma once

#include "model/records/cause.hpp"

namespace rejoin {

enum class PlainKind : std::uint16_t {
  // A limit was reached.
  disk_filled_by_repair,
  disk_filled,
  only_hints,
  hint_over_cap,
  hint_over_window,
  hint_expired,
  rate_limit,
  tombstone_grace,

  // A read missed a write, or replicas differ.
  extra_write,
  not_owner,
  first_copy,
  arrived_after_read,

  // A replica never got the write.
  down_during_write,
  down_without_write,
  not_stored,
  not_member,
  not_preloaded,
  not_replicated,
  only_in_log,
  sent,
  in_flight,
  message_corrupted,

  // A replica had the write, and lost it.
  periodic_sync,
  missing_on_disk,
  missing_after_restart,

  // Another version won.
  kept_other,
  blind_delete,
  retried_write,
  retried_after_change,
  applied_twice,
  try_timed_out,
  could_not_override,
  still_held,
  hint_delayed,

  // Nothing brought the write later.
  not_repaired,
  not_stored_since,
  stopped_following,
  needs_snapshot,
  repair_not_begun,
  slow_transfer,
  pass_period,
  only_holders,
  hint_given_up,
  hints_lost,
  hint_undelivered,
  other_replicas,
  still_repairing,
  long_repair,

  // Leaders and owners changed.
  lossy_failover,
  lossy_resume,
  deposed_writer,
  deposed_reader,
  trusted_lease,
  unfenced,
  unclean_election,
  promoted,
  asynchronous,
  empty_leader,
  data_wiped,
  diverged_follower,
  lost_role,
  stranded,
  held_outside,
  gained,
  old_map,
  old_disk,
  uninformed,

  // Membership and failure detection.
  founded,
  joined,
  removed_by_operator,
  after_order,
  before_removal,
  evicted,
  evicted_repeatedly,
  suspected,
  declared_down,
  not_ready,
  short_timeout,
  no_failover,
  still_in_sync,
  undetected,
  leads_cluster,
  election_timeout,

  // An operation waited.
  after_faults,
  too_few_owners,

  // A fault or a setting was in the way.
  new_disk,
  outside,
  not_following,
  copying,
  old_address,
  slow_message,
  undelivered_message,
  behind_repair,
  repair_traffic,
  behind_traffic,
  bottleneck,
  overflowed,

  // The timeline gives the circumstances.
  answered,
  fault,
  with_new_disk,
  lost_files,
  repair_ordered,
  others,

  // Other failures.
  rule_broken,
  reply_rejected,
  too_rare,

  // Details of tries, queues and restarts.
  tries_unanswered,
  backlog,
  timeout_exceeded,
  replaced_on_restart,

  // The path of a value through the messages and files of an external system.
  value_reached,
  value_arrived,
  written_to_file,
  synced_in_file,
  unsynced_at_power_loss,
  gone_after_power_loss,
  file_replaced,
  disk_replaced,
  in_no_file,
  then_went_down,
  found_at_start,
  later_not_shown,
  later_disowned,
  receiver_down,
  not_seen_to_arrive,
  not_seen_to_leave,
  never_sent,
  never_sent_again,
  not_seen_sent,
  not_seen_sent_again,
  others_after_restart,
  others_after_fault,
  no_other_values,
  arrived_later,
  other_values_arrived,
  long_value,
  older_found_at_start,
  older_value_arrived,
  delete_not_visible,
  catch_up,
  no_catch_up,
  values_hidden,
  messages_hidden,
  files_hidden,
  some_transfers_hidden,
  trace_incomplete,
  not_a_cluster,
};
inline constexpr PlainKind kLastPlainKind = PlainKind::not_a_cluster;

}  // namespace rejoin
