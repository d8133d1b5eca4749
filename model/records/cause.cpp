#include "model/records/cause.hpp"

#include "model/algo.hpp"
#include "model/records/link_kind.hpp"

namespace rejoin {

bool has_unknown_reason(const std::vector<CauseLink>& links) {
  return algo::any_of(
      links, [](const CauseLink& link) { return std::holds_alternative<how::Unknown>(link.kind); });
}

std::vector<LinkKind> defining_kinds(const FailureCause& cause) {
  using enum PlainKind;
  std::vector<LinkKind> out = {first_copy,
                               how::Unsynced::at_crash,
                               how::Unsynced::at_halt,
                               how::Disk::wiped,
                               how::Disk::restored,
                               how::Replaced::by_blind_copy,
                               how::Stamp::late,
                               how::Stamp::by_client,
                               how::Stamp::clock_behind,
                               how::Stamp::clock_set_back,
                               how::Rule::conflict,
                               blind_delete,
                               retried_write,
                               how::Tombstone::never_kept,
                               how::Tombstone::collected,
                               how::Repair::running,
                               how::Omission::only_local_keys,
                               fact::FullCopyBegun::Reason::buffer_overflow,
                               how::Hint::lost,
                               lossy_failover,
                               lossy_resume,
                               deposed_writer,
                               deposed_reader,
                               trusted_lease,
                               unclean_election,
                               promoted,
                               empty_leader,
                               old_map,
                               founded,
                               short_timeout,
                               no_failover,
                               fact::Waiting::For::expiry,
                               copying,
                               behind_repair};
  algo::erase_if(out, [&cause](LinkKind kind) {
    return algo::count(cause.links, kind, &CauseLink::kind) == 0;
  });
  return out;
}

}  // namespace rejoin
