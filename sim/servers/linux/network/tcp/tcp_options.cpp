// The options of a TCP socket (tcp(7), do_tcp_setsockopt).
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>

#include "sim/servers/linux/debug/packets.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/tcp/tcp_socket.hpp"

namespace rejoin::sim::real {

namespace tcp {
namespace {

// An option that is a number within a range.
struct NumberOption {
  int name;
  int Settings::*field;
  int min;
  int max;
};
constexpr NumberOption kNumberOptions[] = {
    {TCP_KEEPIDLE, &Settings::keep_idle_s, 1, 32'767},
    {TCP_KEEPINTVL, &Settings::keep_interval_s, 1, 32'767},
    {TCP_KEEPCNT, &Settings::keep_count, 1, 127},
    {TCP_SYNCNT, &Settings::syn_retries, 1, 127},
    {TCP_USER_TIMEOUT, &Settings::user_timeout_ms, 0, INT32_MAX},
    {TCP_NOTSENT_LOWAT, &Settings::unsent_low_mark, INT32_MIN, INT32_MAX},
    {TCP_SAVE_SYN, &Settings::saves_syn, 0, 2},
};

constexpr std::size_t kNameBytes = 16;  // TCP_CA_NAME_MAX

// The time that so many retransmissions of a SYN-ACK take.
int seconds_of_retries(int retries) {
  int seconds = 0;
  for (int n = 0; n < retries; ++n) seconds += n < 7 ? 1 << n : 120;
  return seconds;
}

// The fields of struct tcp_info in Linux 6.1 after those that every C library declares.
struct InfoTail {
  std::uint64_t pacing_rate = UINT64_MAX;
  std::uint64_t max_pacing_rate = UINT64_MAX;
  std::uint64_t bytes_acked = 0;
  std::uint64_t bytes_received = 0;
  std::uint32_t segs_out = 0;
  std::uint32_t segs_in = 0;
  std::uint32_t notsent_bytes = 0;
  std::uint32_t min_rtt = 0;
  std::uint32_t data_segs_in = 0;
  std::uint32_t data_segs_out = 0;
  std::array<std::uint64_t, 5> rates_and_times{};
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_retrans = 0;
  std::array<std::uint32_t, 3> reordering{};
  std::uint32_t snd_wnd = 0;
};
constexpr std::size_t kInfoHeadBytes = offsetof(::tcp_info, tcpi_total_retrans) + 4;
static_assert(kInfoHeadBytes + sizeof(InfoTail) == 232);

std::uint32_t microseconds(Nanoseconds time) {
  return static_cast<std::uint32_t>(time / 1'000);
}

}  // namespace
}  // namespace tcp

// The connection tunes the sizes that the program has not set.
void TcpSocket::copy_buffer_sizes() {
  options_.send_buffer = settings().send_buffer;
  options_.receive_buffer = settings().receive_buffer;
}

void TcpSocket::on_options_changed() {
  tcp::Settings& settings = block_->settings;
  settings.is_send_buffer_fixed = options_.is_send_buffer_locked;
  settings.is_receive_buffer_fixed = options_.is_receive_buffer_locked;
  if (settings.is_send_buffer_fixed) settings.send_buffer = options_.send_buffer;
  if (settings.is_receive_buffer_fixed) settings.receive_buffer = options_.receive_buffer;
  settings.receive_low_mark = options_.receive_low_water;
  settings.keeps_alive = options_.keep_alive;
  settings.is_urgent_inline = options_.oob_inline;
  settings.pacing_rate_max = options_.pacing_rate_max;
  // An IPv6 socket may have peers of both families, and uses whichever option is set.
  settings.hop_limit = static_cast<std::uint8_t>(
      ip_options_.hops6 != kDefaultHopLimit ? ip_options_.hops6 : ip_options_.ttl);
  settings.hop_limit_min = std::max(ip_options_.ttl_min, ip_options_.hops_min6);
  binding_.sharing = block_->binding.sharing = port_sharing();
  block_->on_settings_changed();
  commit();
}

long TcpSocket::set_option(int level, int name, std::string_view value) {
  if (level != SOL_TCP) return InetSocket::set_option(level, name, value);
  if (name == TCP_CONGESTION || name == TCP_ULP) {
    if (value.empty()) return -EINVAL;
    value = value.substr(0, std::min(value.find('\0'), tcp::kNameBytes - 1));
    if (name == TCP_ULP || (value != "cubic" && value != "reno")) return -ENOENT;
    block_->settings.is_reno = value == "reno";
  } else {
    const std::optional<int> number = int_option(value);
    if (const long error = number ? set_tcp_option(name, *number) : -EINVAL) return error;
  }
  block_->on_settings_changed();
  commit();
  return 0;
}

long TcpSocket::set_tcp_option(int name, int value) {
  tcp::Settings& settings = block_->settings;
  for (const tcp::NumberOption& each : tcp::kNumberOptions) {
    if (each.name != name) continue;
    if (value < each.min || value > each.max) return -EINVAL;
    settings.*each.field = value;
    return 0;
  }
  const bool is_flag = value == 0 || value == 1;
  const bool is_unused = block_->state() == tcp::State::closed;
  switch (name) {
    case TCP_NODELAY:
      settings.no_delay = value != 0;
      if (settings.no_delay) block_->push();
      return 0;
    case TCP_CORK:
      settings.cork = value != 0;
      if (!settings.cork) block_->push();
      return 0;
    case TCP_MAXSEG:
      if (value != 0 && (value < 88 || value > 32'767)) return -EINVAL;
      settings.mss_max = value;
      return 0;
    case TCP_LINGER2:
      settings.fin_timeout_s = value == 0 ? 60 : std::clamp(value, -1, 120);
      return 0;
    case TCP_DEFER_ACCEPT:
      settings.defer_retries = 0;
      while (settings.defer_retries < 255 &&
             tcp::seconds_of_retries(settings.defer_retries) < value) {
        ++settings.defer_retries;
      }
      return 0;
    case TCP_WINDOW_CLAMP:
      if (value == 0 && !is_unused) return -EINVAL;
      settings.window_clamp = value == 0 ? 0 : std::max(value, 1'152);
      return 0;
    case TCP_QUICKACK:
      block_->set_interactive(value == 0);
      return 0;
    case TCP_THIN_LINEAR_TIMEOUTS:
      if (is_flag) settings.has_linear_timeouts = value != 0;
      return is_flag ? 0 : -EINVAL;
    case TCP_THIN_DUPACK:  // Linux only checks it
      return is_flag ? 0 : -EINVAL;
    case TCP_INQ:
      if (is_flag) reports_unread_ = value != 0;
      return is_flag ? 0 : -EINVAL;
    case TCP_FASTOPEN:  // Linux stores it even when tcp_fastopen disables the feature
      if (value < 0 || !(is_unused || is_listening())) return -EINVAL;
      fast_open_queue_ = std::min(value, kBacklogMax);
      return 0;
    case TCP_FASTOPEN_CONNECT:
      if (!is_flag || !is_unused) return -EINVAL;
      settings.connects_fast = value;
      return 0;
    case TCP_REPAIR:
    case TCP_REPAIR_QUEUE:
      return -EPERM;
    default:
      return -ENOPROTOOPT;
  }
}

long TcpSocket::get_option(int level, int name, std::string& value) {
  copy_buffer_sizes();
  if (level != SOL_TCP) return InetSocket::get_option(level, name, value);
  if (name == TCP_SAVED_SYN) return take_saved_syn(value);
  if (name == TCP_INFO) {
    value = info();
  } else if (name == TCP_CONGESTION) {
    value = settings().is_reno ? "reno" : "cubic";
    value.resize(tcp::kNameBytes);
  } else if (name == TCP_ULP || name == TCP_CC_INFO) {  // CUBIC and Reno have no such information
    value.clear();
  } else if (const std::optional<int> number = tcp_option(name)) {
    value = raw_bytes(*number);
  } else {
    return -ENOPROTOOPT;
  }
  return 0;
}

std::optional<int> TcpSocket::tcp_option(int name) const {
  if (name == TCP_SYNCNT && settings().syn_retries == 0) return tcp::kSynRetries;
  for (const tcp::NumberOption& each : tcp::kNumberOptions) {
    if (each.name == name) return settings().*each.field;
  }
  switch (name) {
    case TCP_NODELAY:
      return settings().no_delay;
    case TCP_CORK:
      return settings().cork;
    case TCP_MAXSEG:
      if (phase_ == Phase::unconnected && settings().mss_max != 0) return settings().mss_max;
      return static_cast<int>(block_->mss());
    case TCP_LINGER2:
      return settings().fin_timeout_s;
    case TCP_DEFER_ACCEPT:
      return tcp::seconds_of_retries(settings().defer_retries);
    case TCP_WINDOW_CLAMP:
      if (phase_ == Phase::unconnected || settings().window_clamp != 0) {
        return settings().window_clamp;
      }
      return settings().receive_buffer / 2;
    case TCP_QUICKACK:
      return !block_->is_interactive();
    case TCP_THIN_LINEAR_TIMEOUTS:
      return settings().has_linear_timeouts;
    case TCP_INQ:
      return reports_unread_;
    case TCP_FASTOPEN:
      return fast_open_queue_;
    case TCP_FASTOPEN_CONNECT:
      return settings().connects_fast;
    case TCP_THIN_DUPACK:
    case TCP_REPAIR:
      return 0;
    default:
      return std::nullopt;
  }
}

long TcpSocket::take_saved_syn(std::string& value) {
  std::string headers;
  if (const std::optional<tcp::Segment>& syn = block_->saved_syn) {
    const IpPacket packet{.from = block_->remote, .to = block_->binding.local};
    if (settings().saves_syn == 2) {  // an Ethernet header. Packets have no hardware addresses.
      headers = std::string(12, '\0') +
                raw_bytes(htons(packet.to.host.is_v4() ? ETHERTYPE_IP : ETHERTYPE_IPV6));
    }
    headers += segment_on_wire(packet, *syn);
  }
  if (value.size() < headers.size()) return -EINVAL;
  block_->saved_syn.reset();
  value = std::move(headers);
  return 0;
}

// MSG_FASTOPEN. Without a cookie, the data follows the handshake (RFC 7413, 4.2.1).
Outcome TcpSocket::connect_and_send(GuestThread& thread, OutgoingMessage message) {
  if (!thread.is_again || phase_ != Phase::connected) {
    const SocketAddress address = message.address.value_or("");
    if ((message.flags & MSG_DONTWAIT) != 0 && phase_ == Phase::unconnected && !is_listening()) {
      const long error = start_connecting(address);
      return error != 0 ? error : -EINPROGRESS;
    }
    const Outcome outcome = connect(thread, address);
    if (outcome.kind != Outcome::Kind::result || outcome.value != 0) return outcome;
  }
  message.flags &= ~MSG_FASTOPEN;
  return send(thread, message);
}

// As tcp_get_info.
std::string TcpSocket::info() const {
  const tcp::Connection& connection = *block_;
  const tcp::Flight& flight = connection.flight();
  const tcp::Counters& counters = connection.counters();
  const auto ms_since = [this](Nanoseconds time) {
    return static_cast<std::uint32_t>((os_.now() - time) / tcp::kMs);
  };
  ::tcp_info head{};
  // In Linux, TIME_WAIT belongs to another object than the program's socket.
  const bool is_over = connection.state() == tcp::State::time_wait;
  head.tcpi_state = static_cast<std::uint8_t>(is_over ? tcp::State::closed : connection.state());
  head.tcpi_snd_cwnd = flight.window();
  head.tcpi_reordering = 3;
  if (is_listening()) {
    head.tcpi_unacked = static_cast<std::uint32_t>(queued());
    head.tcpi_sacked = static_cast<std::uint32_t>(backlog_);
    return raw_bytes(head).substr(0, tcp::kInfoHeadBytes) + raw_bytes(tcp::InfoTail{});
  }
  const auto timeouts = static_cast<std::uint8_t>(connection.timeouts());
  if (flight.is_recovering()) head.tcpi_ca_state = timeouts != 0 ? TCP_CA_Loss : TCP_CA_Recovery;
  head.tcpi_retransmits = flight.empty() && !connection.is_opening() ? 0 : timeouts;
  head.tcpi_probes = static_cast<std::uint8_t>(connection.probes());
  head.tcpi_backoff = timeouts;
  head.tcpi_rto = tcp::microseconds(flight.rto(timeouts));
  head.tcpi_snd_mss = head.tcpi_advmss = static_cast<std::uint32_t>(connection.mss());
  head.tcpi_unacked = flight.count();
  head.tcpi_sacked = flight.sacked();
  head.tcpi_lost = flight.lost();
  head.tcpi_rtt = tcp::microseconds(flight.rtt());
  head.tcpi_rttvar = tcp::microseconds(flight.rtt_variance());
  head.tcpi_snd_ssthresh = flight.threshold();
  head.tcpi_total_retrans = counters.retransmissions;
  if (phase_ != Phase::unconnected) {
    head.tcpi_options = TCPI_OPT_TIMESTAMPS | TCPI_OPT_SACK | TCPI_OPT_WSCALE;
    head.tcpi_ato = tcp::microseconds(tcp::kAckDelay);
    head.tcpi_rcv_mss = static_cast<std::uint32_t>(connection.receive_mss());
    head.tcpi_last_data_sent = ms_since(counters.data_sent_at);
    head.tcpi_last_data_recv = ms_since(counters.data_received_at);
    head.tcpi_last_ack_recv = ms_since(counters.heard_at);
    head.tcpi_pmtu = os_.network().is_self(block_->remote.host) ? kLoopbackMtu - 1 : kEthernetMtu;
    head.tcpi_rcv_space = static_cast<std::uint32_t>(settings().receive_buffer / 2);
    head.tcpi_rcv_ssthresh = head.tcpi_rcv_space;
  }
  const tcp::InfoTail tail{.max_pacing_rate = settings().pacing_rate_max,
                           .bytes_acked = counters.bytes_acked,
                           .bytes_received = counters.bytes_received,
                           .segs_out = counters.segments_out,
                           .segs_in = counters.segments_in,
                           .notsent_bytes = static_cast<std::uint32_t>(connection.unsent()),
                           .min_rtt = tcp::microseconds(flight.rtt_min()),
                           .data_segs_in = counters.data_segments_in,
                           .data_segs_out = counters.data_segments_out,
                           .bytes_sent = counters.bytes_sent,
                           .bytes_retrans = counters.bytes_resent,
                           .snd_wnd = static_cast<std::uint32_t>(connection.send_window())};
  return raw_bytes(head).substr(0, tcp::kInfoHeadBytes) + raw_bytes(tail);
}

}  // namespace rejoin::sim::real
