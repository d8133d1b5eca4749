#include "sim/servers/linux/network/netlink.hpp"

#include <linux/if_addr.h>
#include <linux/if_link.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>

#include <deque>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/interfaces.hpp"

namespace rejoin::sim::real {

namespace {

std::string netlink_padded(std::string bytes) {
  bytes.resize((bytes.size() + 3) / 4 * 4);
  return bytes;
}

std::string route_attribute(unsigned short type, const std::string& value) {
  const auto length = static_cast<unsigned short>(sizeof(::rtattr) + value.size());
  return netlink_padded(raw_bytes(::rtattr{.rta_len = length, .rta_type = type}) + value);
}

// Empty if the attribute is missing.
std::string_view find_route_attribute(std::string_view body, std::size_t at, unsigned short type) {
  while (at + sizeof(::rtattr) <= body.size()) {
    const auto header = from_raw_bytes<::rtattr>(body.substr(at));
    if (header.rta_len < sizeof header) break;
    if (header.rta_type == type)
      return body.substr(at + sizeof header, header.rta_len - sizeof header);
    at += (std::size_t{header.rta_len} + 3) / 4 * 4;
  }
  return {};
}

std::string route_address(const IpAddress& address) {
  return raw_bytes(address).substr(address.is_v4() ? 12 : 0);
}

std::string describe_link(const NetworkInterface& each) {
  constexpr std::uint8_t kOperationalUp = 6;  // IF_OPER_UP
  ::ifinfomsg link{};
  link.ifi_type = each.type;
  link.ifi_index = each.index;
  link.ifi_flags = each.flags;
  return raw_bytes(link) + route_attribute(IFLA_IFNAME, std::string(each.name) + '\0') +
         route_attribute(IFLA_TXQLEN, raw_bytes(kInterfaceQueueLength)) +
         route_attribute(IFLA_OPERSTATE, raw_bytes(kOperationalUp)) +
         route_attribute(IFLA_MTU, raw_bytes(each.mtu)) +
         route_attribute(IFLA_ADDRESS, raw_bytes(each.hardware)) +
         route_attribute(IFLA_BROADCAST, std::string(6, each.is_loopback() ? '\0' : '\xff'));
}

std::string describe_address(const NetworkInterface& each, std::uint8_t family) {
  const std::string out = raw_bytes(
      ::ifaddrmsg{.ifa_family = family,
                  .ifa_prefixlen = family == AF_INET ? each.v4_prefix : each.v6_prefix,
                  .ifa_flags = IFA_F_PERMANENT,
                  .ifa_scope = each.is_loopback() ? std::uint8_t{RT_SCOPE_HOST} : std::uint8_t{0},
                  .ifa_index = static_cast<unsigned>(each.index)});
  if (family == AF_INET6) return out + route_attribute(IFA_ADDRESS, route_address(each.v6));
  return out + route_attribute(IFA_ADDRESS, route_address(each.v4)) +
         route_attribute(IFA_LOCAL, route_address(each.v4)) +
         (each.is_loopback() ? ""
                             : route_attribute(IFA_BROADCAST, raw_bytes(htonl(each.broadcast())))) +
         route_attribute(IFA_LABEL, std::string(each.name) + '\0');
}

std::string describe_route(const IpAddress& destination, std::uint8_t prefix,
                           const IpAddress& source, int interface) {
  ::rtmsg route{};
  route.rtm_family = destination.is_v4() ? AF_INET : AF_INET6;
  route.rtm_dst_len = prefix;
  route.rtm_table = RT_TABLE_MAIN;
  route.rtm_protocol = RTPROT_KERNEL;
  route.rtm_scope = destination.is_v4() ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
  route.rtm_type = interface == kLoopbackInterface ? RTN_LOCAL : RTN_UNICAST;
  return raw_bytes(route) + route_attribute(RTA_TABLE, raw_bytes(unsigned{RT_TABLE_MAIN})) +
         route_attribute(RTA_DST, route_address(destination)) +
         route_attribute(RTA_PREFSRC, route_address(source)) +
         route_attribute(RTA_OIF, raw_bytes(interface));
}

// The bodies of the replies to a request for a whole table. Other tables are empty.
std::vector<std::string> dump_route_table(const Network& network, int type, int family) {
  std::vector<std::string> out;
  const auto interfaces = interfaces_of(network);
  for (const NetworkInterface& each : interfaces) {
    if (type == RTM_GETLINK) out.push_back(describe_link(each));
  }
  for (const std::uint8_t one : {std::uint8_t{AF_INET}, std::uint8_t{AF_INET6}}) {
    if (family != AF_UNSPEC && family != one) continue;
    for (const NetworkInterface& each : interfaces) {
      if (type == RTM_GETADDR) out.push_back(describe_address(each, one));
      if (type != RTM_GETROUTE || each.is_loopback()) continue;
      const IpAddress subnet = IpAddress::v4(each.v4.v4_number() & each.netmask());
      out.push_back(one == AF_INET
                        ? describe_route(subnet, each.v4_prefix, each.v4, each.index)
                        : describe_route(six_of(NodeId{}), each.v6_prefix, each.v6, each.index));
    }
  }
  return out;
}

// The body of the reply to a request for one object.
tl::expected<std::string, int> look_up_route_object(const Network& network, int type,
                                                    std::string_view body) {
  if (type == RTM_GETLINK) {
    const std::string_view name = find_route_attribute(body, sizeof(::ifinfomsg), IFLA_IFNAME);
    int index = from_raw_bytes<::ifinfomsg>(body).ifi_index;
    if (index == 0) index = interface_index(name.substr(0, name.find('\0')));
    for (const NetworkInterface& each : interfaces_of(network)) {
      if (each.index == index) return describe_link(each);
    }
    return tl::unexpected(-ENODEV);
  }
  if (type != RTM_GETROUTE) return tl::unexpected(-EOPNOTSUPP);
  const std::string_view bytes = find_route_attribute(body, sizeof(::rtmsg), RTA_DST);
  const IpAddress to = bytes.size() == sizeof(IpAddress)
                           ? from_raw_bytes<IpAddress>(bytes)
                           : IpAddress::v4(ntohl(from_raw_bytes<std::uint32_t>(bytes)));
  const auto source = network.source_for(to, {});
  if (!source) return tl::unexpected(-ENETUNREACH);
  return describe_route(to, to.is_v4() ? 32 : 128, *source,
                        network.is_self(to) ? kLoopbackInterface : kEthernetInterface);
}

SocketAddress netlink_address(std::uint32_t port, std::uint32_t groups) {
  return raw_bytes(
      ::sockaddr_nl{.nl_family = AF_NETLINK, .nl_pad = 0, .nl_pid = port, .nl_groups = groups});
}

class RouteSocket final : public Socket {
 public:
  RouteSocket(Linux& os, int type) : Socket(os, AF_NETLINK, type, NETLINK_ROUTE) {}

  long bind(GuestThread& thread, const SocketAddress& address) override {
    if (address.size() < sizeof(::sockaddr_nl) || family_of(address) != AF_NETLINK) return -EINVAL;
    const auto wanted = from_raw_bytes<::sockaddr_nl>(address);
    if (port_ != 0 && wanted.nl_pid != port_) return -EINVAL;
    port_ = wanted.nl_pid;
    groups_ = wanted.nl_groups;
    autobind(thread);
    return 0;
  }
  Outcome connect(GuestThread& thread, const SocketAddress& address) override {
    if (family_of(address) == AF_UNSPEC) return 0;
    autobind(thread);
    return check_destination(address);
  }
  [[nodiscard]] SocketAddress local_name() const override {
    return netlink_address(port_, groups_);
  }
  [[nodiscard]] SocketAddress peer_name(bool /*even_if_closed*/) const override {
    return netlink_address(0, 0);
  }
  [[nodiscard]] std::uint32_t readiness() override {
    return (replies_.empty() ? 0U : EPOLLIN | EPOLLRDNORM) | (error_ != 0 ? EPOLLERR : 0U) |
           EPOLLOUT | EPOLLWRNORM;
  }

  Outcome send(GuestThread& thread, const OutgoingMessage& message) override {
    if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
    if (message.address && !message.address->empty()) {
      if (const long error = check_destination(*message.address)) return error;
    }
    if (size_of(message.data) > static_cast<std::size_t>(options_.send_buffer)) return -EMSGSIZE;
    autobind(thread);
    std::string data;
    if (!copy_in(thread, message.data, data)) return -EFAULT;
    for (std::size_t at = 0; at + sizeof(::nlmsghdr) <= data.size();) {
      const std::string_view rest = std::string_view(data).substr(at);
      const std::size_t length = from_raw_bytes<::nlmsghdr>(rest).nlmsg_len;
      if (length < sizeof(::nlmsghdr) || length > rest.size()) break;
      answer(rest.substr(0, length));
      at += (length + 3) / 4 * 4;
    }
    notify(readiness());
    return static_cast<long>(data.size());
  }

  Outcome receive(GuestThread& thread, IncomingMessage& message) override {
    if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
    if (error_ != 0) return -take_error();
    if (replies_.empty()) return wait_to_receive(thread, message.flags);
    const long result = copy_datagram(thread, replies_.front(), message);
    message.address = netlink_address(0, 0);
    if ((message.flags & MSG_PEEK) == 0) replies_.pop_front();
    return result;
  }

 private:
  void autobind(const GuestThread& thread) {
    if (port_ == 0) port_ = static_cast<std::uint32_t>(thread.process->id);
  }

  // An unprivileged process may send only to the kernel.
  static long check_destination(const SocketAddress& address) {
    if (address.size() < sizeof(::sockaddr_nl) || family_of(address) != AF_NETLINK) return -EINVAL;
    const auto to = from_raw_bytes<::sockaddr_nl>(address);
    return to.nl_pid != 0 || to.nl_groups != 0 ? -EPERM : 0;
  }

  void answer(std::string_view request) {
    constexpr std::size_t kRepliesMax = 256;
    if (replies_.size() >= kRepliesMax) {
      error_ = ENOBUFS;
      return;
    }
    const auto header = from_raw_bytes<::nlmsghdr>(request);
    const std::string_view body = request.substr(sizeof header);
    const auto reply = [&](int type, unsigned short flags, const std::string& content) {
      const ::nlmsghdr out{.nlmsg_len = static_cast<std::uint32_t>(sizeof header + content.size()),
                           .nlmsg_type = static_cast<unsigned short>(type),
                           .nlmsg_flags = flags,
                           .nlmsg_seq = header.nlmsg_seq,
                           .nlmsg_pid = port_};
      return netlink_padded(raw_bytes(out) + content);
    };
    // Types come in groups of four: new, delete, get and set. A reply has the type "new".
    const int type = header.nlmsg_type;
    int error = 0;
    if ((header.nlmsg_flags & NLM_F_REQUEST) != 0 && type >= RTM_BASE && !body.empty()) {
      if (type % 4 != 2) {
        error = -EPERM;
      } else if ((header.nlmsg_flags & NLM_F_DUMP) != 0) {
        std::string all;
        const int family = from_raw_bytes<std::uint8_t>(body);
        for (const std::string& each : dump_route_table(os_.network(), type, family)) {
          all += reply(type - 2, NLM_F_MULTI, each);
        }
        if (!all.empty()) replies_.push_back(all);
        return replies_.push_back(reply(NLMSG_DONE, NLM_F_MULTI, raw_bytes(0)));
      } else if (const auto found = look_up_route_object(os_.network(), type, body)) {
        replies_.push_back(reply(type - 2, 0, *found));
      } else {
        error = found.error();
      }
    }
    if (error != 0) {
      replies_.push_back(reply(NLMSG_ERROR, 0, raw_bytes(error).append(request)));
    } else if ((header.nlmsg_flags & NLM_F_ACK) != 0) {
      replies_.push_back(reply(NLMSG_ERROR, NLM_F_CAPPED, raw_bytes(0) + raw_bytes(header)));
    }
  }

  std::uint32_t port_ = 0;
  std::uint32_t groups_ = 0;
  std::deque<std::string> replies_;
};

}  // namespace

std::shared_ptr<Socket> make_route_socket(Linux& os, int type) {
  return std::make_shared<RouteSocket>(os, type);
}

}  // namespace rejoin::sim::real
