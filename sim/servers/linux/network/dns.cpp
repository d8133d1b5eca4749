#include "sim/servers/linux/network/dns.hpp"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <resolv.h>

#include <algorithm>
#include <array>

#include "model/listing.hpp"
#include "model/text/strings.hpp"

namespace rejoin::sim::real {

namespace dns {
namespace {

std::string short_field(std::size_t value) {
  return raw_bytes(::htons(static_cast<std::uint16_t>(value)));
}

// The data of the PTR record of `3.0.0.10.in-addr.arpa`. Empty if there is none.
std::string pointer_of(const std::string& name, const Lan& lan) {
  if (!ascii_lower(name).ends_with(".in-addr.arpa")) return {};
  std::vector<std::string> labels = split_at(name, ".");
  labels.resize(labels.size() - 2);
  std::ranges::reverse(labels);
  const std::string host = lan.name_of(parse_ip_address(join(labels, ".")).value_or(IpAddress{}));
  std::array<unsigned char, NS_MAXCDNAME> packed{};
  const int size = ::dn_comp(host.c_str(), packed.data(), packed.size(), nullptr, nullptr);
  return host.empty() || size < 0 ? "" : std::string(packed.begin(), packed.begin() + size);
}

}  // namespace
}  // namespace dns

DnsAnswer answer_dns(std::string_view query, const Lan& lan) {
  auto header = from_raw_bytes<::HEADER>(query);
  if (query.size() <= NS_HFIXEDSZ || header.qr != 0 || ::ntohs(header.qdcount) != 1) return {};
  const auto* const begin = reinterpret_cast<const unsigned char*>(query.data());
  std::array<char, NS_MAXDNAME> text{};
  const int name_size =
      ::dn_expand(begin, begin + query.size(), begin + NS_HFIXEDSZ, text.data(), text.size());
  const std::size_t type_at = NS_HFIXEDSZ + static_cast<std::size_t>(std::max(name_size, 0));
  if (name_size < 0 || query.size() < type_at + NS_QFIXEDSZ) return {};
  const std::string name = text.data();
  const int type = ::ntohs(from_raw_bytes<std::uint16_t>(query.substr(type_at)));

  const std::vector<IpAddress> addresses = lan.addresses_of(name);
  const std::string pointer = dns::pointer_of(name, lan);
  std::vector<std::string> records;
  for (const IpAddress& each : addresses) {
    if (type == ns_t_a) records.push_back(raw_bytes(::htonl(each.v4_number())));
  }
  if (type == ns_t_ptr && !pointer.empty()) records.push_back(pointer);
  const bool is_known = !addresses.empty() || !pointer.empty();

  header.qr = header.aa = header.ra = 1;
  header.rcode = ns_r_noerror;
  if (!is_known) header.rcode = ns_r_nxdomain;
  header.ancount = ::htons(static_cast<std::uint16_t>(records.size()));
  header.nscount = header.arcount = 0;
  std::string out = raw_bytes(header);
  out += query.substr(NS_HFIXEDSZ, type_at + NS_QFIXEDSZ - NS_HFIXEDSZ);
  constexpr std::uint32_t kSecondsToLive = 600;  // as in Docker
  for (const std::string& data : records) {
    // Its name is a pointer to that of the question, whose type and class it repeats.
    out += dns::short_field(NS_CMPRSFLGS << 8U | NS_HFIXEDSZ);
    out += query.substr(type_at, NS_QFIXEDSZ);
    out += raw_bytes(::htonl(kSecondsToLive)) + dns::short_field(data.size()) + data;
  }
  return {.message = out, .unknown_name = is_known || type == ns_t_ptr ? "" : name};
}

}  // namespace rejoin::sim::real
