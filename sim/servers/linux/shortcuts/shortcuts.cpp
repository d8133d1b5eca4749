// The supervisor's side of shortcuts (page.h): it makes the offers, and carries out the log.
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/printable.hpp"
#include "sim/os/programs/known_spins.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/shortcuts/page.h"

namespace rejoin::sim::real {

namespace shortcuts {
namespace {

// Few runs of calls are longer, and the stall of each must be drawn in advance.
constexpr std::int64_t kCallsMax = 16;

void write_offers(shortcut_page& page, const GuestProcess& process) {
  Descriptors& files = *process.files;
  std::array<const OpenFile*, kShortcutOffersMax> offered{};
  unsigned count = 0;
  std::size_t unread_bytes = 0;
  for (const int number : files.recent()) {
    const Descriptor* const descriptor = files.entry(number);
    // A second descriptor of a file would offer its bytes again.
    if (descriptor == nullptr || algo::count(offered, descriptor->file.get()) != 0) continue;
    Forecast forecast = descriptor->file->forecast();
    if (forecast.unread.size() > kShortcutUnreadBytes - unread_bytes) {
      forecast = {.calls = forecast.calls & ~unsigned{kOffersEmptyRead | kOffersEndOfFile}};
    }
    // Without a free descriptor, accept4 fails with EMFILE.
    if (forecast.calls == 0 ||
        (forecast.calls == kOffersEmptyAccept &&
         std::cmp_greater_equal(files.free_number(), limit_of(process, RLIMIT_NOFILE).rlim_cur))) {
      continue;
    }
    const auto begin = static_cast<unsigned short>(unread_bytes);
    unread_bytes += forecast.unread.copy(page.unread + begin, forecast.unread.size());
    offered[count] = descriptor->file.get();
    page.offers[count++] = {.descriptor = number,
                            .calls = forecast.calls,
                            .unread_begin = begin,
                            .unread_end = static_cast<unsigned short>(unread_bytes)};
  }
  page.offer_count = count;
}

// Removes the first entry from `log`. Returns nothing if the stub cannot have written it.
std::optional<shortcut_entry> take_entry(std::string_view& log, PastBuffer& buffer) {
  shortcut_entry entry{};
  if (log.size() < sizeof entry) return std::nullopt;
  std::memcpy(&entry, log.data(), sizeof entry);
  log.remove_prefix(sizeof entry);
  const std::size_t padded = (std::size_t{entry.input_bytes} + 7) / 8 * 8;
  if (padded > log.size() || entry.result > kShortcutLogBytes) return std::nullopt;
  buffer.address = entry.call.args[entry.call.number == SYS_setsockopt ? 3 : 1];
  buffer.bytes = log.substr(0, entry.input_bytes);
  log.remove_prefix(padded);
  switch (entry.call.number) {
    case SYS_read:
      buffer.bytes.resize(static_cast<std::size_t>(std::max(entry.result, 0)));
      return entry;
    case SYS_write:
    case SYS_recvfrom:
    case SYS_setsockopt:
    case SYS_epoll_pwait:
    case SYS_accept4:
      return entry;
    default:
      return std::nullopt;
  }
}

}  // namespace
}  // namespace shortcuts

void Linux::offer_shortcuts(GuestThread& thread, std::int64_t calls, Nanoseconds deadline) {
  const GuestProcess& process = *thread.process;
  if (thread.reply.kind != GuestReply::Kind::result || thread.scheduling.spin_expected_for > 0 ||
      (thread.pending_signals() | thread.assigned_signals) != 0 || !processor_timers_.empty()) {
    return;
  }
  offered_calls_ = undisturbed_calls(
      std::min({calls, shortcuts::kCallsMax, thread.scheduling.polling.free_polls(),
                process.computing.free_calls()}));
  if (offered_calls_ == 0) return;
  shortcut_page& page = clock_.page().shortcuts;
  page.calls_left = static_cast<std::uint64_t>(offered_calls_);
  page.deadline = alarms_.empty() ? deadline : std::min(deadline, alarms_.begin()->first.first);
  shortcuts::write_offers(page, process);
}

bool Linux::follow_shortcuts(GuestThread& thread, int& turn) {
  ClockPage& clock = clock_.page();
  clock.shortcuts.calls_left = 0;
  const unsigned log_bytes = std::exchange(clock.shortcuts.log_bytes, 0);
  std::int64_t calls_left = std::exchange(offered_calls_, 0);
  if (log_bytes == 0) return true;

  const Nanoseconds stopped_at = clock.now;
  std::string_view log(clock.shortcuts.log, std::min<unsigned>(log_bytes, kShortcutLogBytes));
  const auto carry_out = [&](const shortcut_entry& entry) {
    GuestStop stop{.kind = GuestStop::Kind::call, .call = {.number = entry.call.number}};
    std::ranges::copy(entry.call.args, stop.call.args.begin());
    clock.now = entry.time;
    if (!handle(thread, stop)) return false;
    thread.scheduling.call_began = now();
    thread.past_buffer = &past_buffer_;
    const bool is_answered = answer(thread);
    thread.past_buffer = nullptr;
    if (!is_answered) return false;
    CHECK_THAT(thread.reply.value == entry.result);
    return after_call(thread);
  };
  for (Nanoseconds earliest = now_; !log.empty();) {
    const std::optional<shortcut_entry> entry = shortcuts::take_entry(log, past_buffer_);
    if (!entry || calls_left-- == 0 || entry->time < earliest || entry->time > stopped_at) {
      fail({"vdso-overwritten",
            printable(thread.process->program) + " has written to the page behind its vDSO"});
      return false;
    }
    if (!carry_out(*entry)) return false;
    earliest = entry->time;
    // The steps of the scheduler after each call, which the offer has shown to have no effect.
    if (options_.stalls.longest != 0) (void)random();
    if (options_.spins != nullptr) ++options_.spins->turn;
    turn = std::max(turn - 1, 1);
  }
  thread.reply = {};
  clock.now = stopped_at;
  return true;
}

}  // namespace rejoin::sim::real
