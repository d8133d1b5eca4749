#include "sim/servers/linux/network/proc_net.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdio>

#include "model/tree_map.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/interfaces.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"
#include "sim/servers/linux/network/udp.hpp"
#include "sim/servers/linux/network/unix_socket.hpp"

namespace rejoin::sim::real {

namespace proc_net {

namespace {

// The formats are those of the kernel's seq_printf calls.
[[gnu::format(printf, 1, 2)]] std::string printed(const char* format, ...) {
  std::array<char, 256> out{};
  std::va_list arguments;
  va_start(arguments, format);
  (void)std::vsnprintf(out.data(), out.size(), format, arguments);
  va_end(arguments);
  return out.data();
}

// 32-bit words in network byte order, printed as native integers.
std::string words_of(const IpAddress& host, int family) {
  std::string out;
  for (std::size_t at = family == AF_INET ? 12 : 0; at < host.bytes.size(); at += 4) {
    out += printed("%08X", from_raw_bytes<unsigned>(raw_bytes(host).substr(at)));
  }
  return out;
}

std::string hex_of(const IpAddress& host) {
  std::string out;
  for (const std::uint8_t byte : host.bytes) out += printed("%02x", byte);
  return out;
}

std::string socket_table(const std::vector<SocketListing>& sockets, int family, bool is_tcp) {
  std::string out = family == AF_INET ? "  sl  local_address rem_address   "
                                      : "  sl  local_address                         "
                                        "remote_address                        ";
  out += "st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";
  out += is_tcp ? "\n" : " ref pointer drops\n";
  int slot = 0;
  for (const SocketListing& each : sockets) {
    if (each.family != family) continue;
    out += printed("%4d: %s:%04X %s:%04X %02X %08zX:%08zX 00:00000000 00000000 %5u %8d %lu ",
                   slot++, words_of(each.local.host, family).c_str(), each.local.port,
                   words_of(each.remote.host, family).c_str(), each.remote.port,
                   static_cast<unsigned>(each.state), each.send_queue, each.receive_queue,
                   each.inode != 0 ? unsigned{kGuestUser} : 0U, 0, each.inode);
    out += is_tcp ? "1 0000000000000000 20 0 0 10 -1\n"
                  : printed("2 0000000000000000 %u\n", each.drops);
  }
  return out;
}

std::string unix_table(const Network& network) {
  constexpr unsigned kAcceptsConnections = 1U << 16U;  // __SO_ACCEPTCON
  std::string out = "Num       RefCount Protocol Flags    Type St Inode Path\n";
  for (const auto& [inode, each] : network.unix_names().sockets()) {
    out += printed("0000000000000000: 00000002 00000000 %08X %04X %02X %5lu",
                   each->is_listening() ? kAcceptsConnections : 0U,
                   static_cast<unsigned>(each->type()), each->is_connected() ? 3U : 1U, inode);
    std::string path = each->local_name().substr(sizeof(::sa_family_t));
    if (!path.empty() && path.front() != '\0') path.pop_back();
    std::replace(path.begin(), path.end(), '\0', '@');
    out += path.empty() ? "\n" : ' ' + path + '\n';
  }
  return out;
}

std::string devices(const Network& network) {
  std::string out =
      "Inter-|   Receive                                                |  Transmit\n"
      " face |bytes    packets errs drop fifo frame compressed multicast|"
      "bytes    packets errs drop fifo colls carrier compressed\n";
  for (const NetworkInterface& each : interfaces_of(network)) {
    const Network::Traffic& counts = network.traffic(each.index);
    out += printed(
        "%6s: %7lu %7lu    0    0    0     0          0         0 "
        "%8lu %7lu    0    0    0     0       0          0\n",
        std::string(each.name).c_str(), counts.received_bytes, counts.received_packets,
        counts.sent_bytes, counts.sent_packets);
  }
  return out;
}

std::string routes(const Network& network) {
  const NetworkInterface ethernet = interfaces_of(network)[1];
  return "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" +
         printed("eth0\t%08X\t00000000\t0001\t0\t0\t0\t%08X\t0\t0\t0\n",
                 htonl(ethernet.v4.v4_number() & ethernet.netmask()), htonl(ethernet.netmask()));
}

std::string routes6(const Network& network) {
  const std::string any = hex_of({});
  return printed("%s %02x %s 00 %s 00000100 00000001 00000000 00000001     eth0\n",
                 hex_of(six_of(NodeId{})).c_str(), interfaces_of(network)[1].v6_prefix, any.c_str(),
                 any.c_str());
}

std::string addresses6(const Network& network) {
  std::string out;
  for (const NetworkInterface& each : interfaces_of(network)) {
    out += printed("%s %02x %02x %s 80 %8s\n", hex_of(each.v6).c_str(),
                   static_cast<unsigned>(each.index), each.v6_prefix,
                   each.is_loopback() ? "10" : "00", std::string(each.name).c_str());
  }
  return out;
}

std::string groups(const Network& network) {
  std::string out = "Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n";
  for (const NetworkInterface& each : interfaces_of(network)) {
    TreeMap<std::uint64_t, std::uint64_t> users{{INADDR_ALLHOSTS_GROUP, 1}};
    for (const IpAddress& group : network.udp().groups(each.index)) {
      if (group.is_v4()) ++users[group.v4_number()];
    }
    out += printed("%d\t%-10s: %5zu      V3\n", each.index, std::string(each.name).c_str(),
                   users.size());
    for (const auto& [group, count] : users) {
      out += printed("\t\t\t\t%08X %5lu 0:00000000\t\t0\n",
                     htonl(static_cast<std::uint32_t>(group)), count);
    }
  }
  return out;
}

std::size_t count_in_state(const std::vector<SocketListing>& sockets, int state) {
  std::size_t out = 0;
  for (const SocketListing& each : sockets) out += each.state == state ? 1 : 0;
  return out;
}

// Counters that are not kept are 0.
std::string snmp(const Network& network) {
  const Network::Traffic& local = network.traffic(kLoopbackInterface);
  const Network::Traffic& remote = network.traffic(kEthernetInterface);
  const std::uint64_t received = local.received_packets + remote.received_packets;
  const Udp::Counters& udp = network.udp().counters();
  const std::vector<SocketListing> tcp = network.tcp().sockets();
  return "Ip: Forwarding DefaultTTL InReceives InHdrErrors InAddrErrors ForwDatagrams "
         "InUnknownProtos InDiscards InDelivers OutRequests OutDiscards OutNoRoutes ReasmTimeout "
         "ReasmReqds ReasmOKs ReasmFails FragOKs FragFails FragCreates\n" +
         printed("Ip: 2 64 %lu 0 0 0 0 0 %lu %lu 0 0 0 0 0 0 0 0 0\n", received, received,
                 local.sent_packets + remote.sent_packets) +
         "Tcp: RtoAlgorithm RtoMin RtoMax MaxConn ActiveOpens PassiveOpens AttemptFails "
         "EstabResets CurrEstab InSegs OutSegs RetransSegs InErrs OutRsts InCsumErrors\n" +
         printed("Tcp: 1 200 120000 -1 0 0 0 0 %zu 0 0 0 0 0 0\n",
                 count_in_state(tcp, TCP_ESTABLISHED) + count_in_state(tcp, TCP_CLOSE_WAIT)) +
         "Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors InCsumErrors "
         "IgnoredMulti MemErrors\n" +
         printed("Udp: %lu %lu %lu %lu %lu 0 0 0 0\n", udp.received, udp.without_port,
                 udp.overflows, udp.sent, udp.overflows);
}

std::string netstat(const Network& network) {
  const Network::Traffic& local = network.traffic(kLoopbackInterface);
  const Network::Traffic& remote = network.traffic(kEthernetInterface);
  return "TcpExt: SyncookiesSent SyncookiesRecv SyncookiesFailed\nTcpExt: 0 0 0\n"
         "IpExt: InOctets OutOctets\n" +
         printed("IpExt: %lu %lu\n", local.received_bytes + remote.received_bytes,
                 local.sent_bytes + remote.sent_bytes);
}

std::string sockstat(const Network& network) {
  const std::vector<SocketListing> tcp = network.tcp().sockets();
  const std::size_t time_wait = count_in_state(tcp, TCP_TIME_WAIT);
  const std::size_t open = tcp.size() - time_wait;
  const std::size_t udp = network.udp().sockets().size();
  return printed(
      "sockets: used %zu\nTCP: inuse %zu orphan 0 tw %zu alloc %zu mem 0\nUDP: inuse %zu mem 0\n"
      "UDPLITE: inuse 0\nRAW: inuse 0\nFRAG: inuse 0 memory 0\n",
      open + udp + network.unix_names().sockets().size(), open, time_wait, open, udp);
}

template <int kFamily>
std::string tcp_table(const Network& network) {
  return socket_table(network.tcp().sockets(), kFamily, true);
}
template <int kFamily>
std::string udp_table(const Network& network) {
  return socket_table(network.udp().sockets(), kFamily, false);
}
template <int kFamily>
std::string raw_table(const Network& /*network*/) {
  return socket_table({}, kFamily, false);
}

struct File {
  std::string_view name;
  std::string (*text)(const Network&);
};

constexpr File kFiles[] = {
    {"dev", devices},
    {"if_inet6", addresses6},
    {"igmp", groups},
    {"ipv6_route", routes6},
    {"netstat", netstat},
    {"raw", raw_table<AF_INET>},
    {"raw6", raw_table<AF_INET6>},
    {"route", routes},
    {"snmp", snmp},
    {"sockstat", sockstat},
    {"tcp", tcp_table<AF_INET>},
    {"tcp6", tcp_table<AF_INET6>},
    {"udp", udp_table<AF_INET>},
    {"udp6", udp_table<AF_INET6>},
    {"unix", unix_table},
};

}  // namespace

}  // namespace proc_net

std::vector<std::string> proc_net_names() {
  std::vector<std::string> out;
  for (const proc_net::File& each : proc_net::kFiles) out.emplace_back(each.name);
  return out;
}

std::optional<std::string> proc_net_file(const Linux& os, std::string_view name) {
  for (const proc_net::File& each : proc_net::kFiles) {
    if (each.name == name) return each.text(os.network());
  }
  return std::nullopt;
}

}  // namespace rejoin::sim::real
