// The sentences about an external system that stopped answering.
#include "model/records/stall/stall.hpp"
#include "model/text/link_phrases.hpp"

namespace rejoin {

namespace stall_wording {
namespace {

using Kind = how::Stall;

constexpr LinkPhrase kAll[] = {
    // Requests failed.
    {Kind::refused_all, "refused-all",
     "{hosts} refused every {name} from {since}[ to {until}][ ({count} requests)][ with "
     "\"{quote}\"]"},
    {Kind::refused_one, "refused-one", "{hosts} refused {name} at {at}[ with \"{quote}\"]"},
    {Kind::answered_none, "answered-none",
     "{hosts} answered no {name} from {since}[ to {until}][ ({count} requests)]"},
    {Kind::unanswered_one, "unanswered-one",
     "{hosts} had not answered {name} from {at} after {duration}"},
    {Kind::served_none, "served-none",
     "{hosts} served no {name} from {since}[ to {until}][ ({count} requests)]"},
    {Kind::unserved_one, "unserved-one", "{hosts} did not serve {name} at {at}"},
    {Kind::last_reply, "last-reply", ", and {name} was \"{quote}\""},
    {Kind::obstacle, "request-obstacle", ": {quote}"},
    {Kind::never_served, "never-served", ". No node served any {name} in the whole run"},
    {Kind::share, "share-of-failures", ". This covers {count} of the {name} failed operations"},

    // A node did not come up, or ended.
    {Kind::not_ready, "never-ready",
     "{hosts} started at {at}, but had not become ready by {until}"},
    {Kind::not_listening, "never-listened",
     "{hosts} started at {at}, but had not opened port {name} to its clients by {until}"},
    {Kind::listens_elsewhere, "listens-elsewhere", ": {it listened/they listened} only on {quote}"},
    {Kind::not_left, "not-left",
     "{hosts} was told to leave at {at}{step}, but was still running at {until}"},
    {Kind::ended, "program-ended", "{name} on {hosts} ended at {at}[ ({quote})]"},
    {Kind::error, "program-error", ": \"{quote}\"[, in {name}]"},
    {Kind::last_words, "last-words", ", after the node had logged \"{quote}\""},
    {Kind::crash_loop, "crash-loop",
     ". The `restart` policy had restarted a process on {hosts} {count} {time%times} since {at}"},

    // A machine reached a limit, or a system call failed.
    {Kind::disk_full, "machine-disk-full",
     "the disk of {hosts} was full[ ({settings})]{step}: {quote} at {at}"},
    {Kind::out_of_descriptors, "out-of-descriptors",
     "a process on {hosts} had used all {count} of its file descriptors (RLIMIT_NOFILE): {quote} "
     "at {at}"},
    {Kind::out_of_memory, "out-of-memory",
     "{hosts} reached its limit of memory at {at}[ ({settings})][: it logged \"{quote}\"]"},
    {Kind::busy_loop, "busy-loop",
     "on {hosts}, {name} made no system call after {at}, and computed until it counted as hung[ "
     "({settings})][. It had not replied to the request that it read at {quote}]"},
    {Kind::call_failed, "call-failed", ". On {hosts}, {quote} at {at}"},

    // Threads and connections wait.
    {Kind::threads, "thread-waits", ". On {hosts} at {at}, {quote}"},
    {Kind::deadlock, "deadlock", ". Threads on {hosts} were in a deadlock: {quote}"},
    {Kind::no_exchange, "no-exchange", ". {hosts} had exchanged no data with {peers} since {at}"},
    {Kind::nothing_received, "nothing-received",
     ". {hosts} had received no data from {peers} since {at}"},
    {Kind::connections_refused, "connections-refused",
     ". {hosts} refused connections from {peers} to port {name}, last at {at}"},
    {Kind::more_pairs, "more-silent-pairs",
     ". {count} more {pair%pairs} of nodes had fallen silent"},

    // The log, and the faults.
    {Kind::unusual_lines, "unusual-log-lines",
     ". {hosts} logged {a line%lines} that no node logged while the cluster was healthy: {quote}"},
    {Kind::lines, "log-lines", ". {hosts} logged {quote}"},
    {Kind::meanwhile, "meanwhile", ". Meanwhile", ", "},
    {Kind::after_restart, "after-restart", ". {hosts} had restarted at {at}{step}[, {quote}]"},
    {Kind::in_force, "fault-in-force", ". In force from {since}[ to {until}]: {quote}{step}"},
    {Kind::after_fault, "after-fault", ". Before that, at {at}: {quote}{step}"},
    {Kind::more_faults, "more-faults", ". {count} more {fault is%faults are} not listed"},
};

}  // namespace
}  // namespace stall_wording

std::span<const LinkPhrase> stall_phrases() {
  return stall_wording::kAll;
}

}  // namespace rejoin
