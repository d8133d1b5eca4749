// Reads and writes the `topology` section: nested sites, and the links between them.
#include <algorithm>
#include <numeric>

#include "model/algo.hpp"
#include "model/distribution.hpp"
#include "model/lookalikes.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

using Site = TopologyOptions::Site;
using Link = TopologyOptions::Link;
using SiteOfHost = TreeMap<Address, std::string>;

std::optional<std::size_t> index_of(const std::vector<Site>& sites, std::string_view name) {
  const auto at = algo::find(sites, name, &Site::name);
  if (at == sites.end()) return std::nullopt;
  return static_cast<std::size_t>(at - sites.begin());
}

bool joins(const Link& link, std::string_view a, std::string_view b) {
  return (link.a == a && link.b == b) || (link.a == b && link.b == a);
}

// Which sites are joined, whatever the way.
class Groups {
 public:
  explicit Groups(std::size_t sites) : parents_(sites) {
    std::iota(parents_.begin(), parents_.end(), std::size_t{0});
  }
  [[nodiscard]] std::size_t find(std::size_t site) const {
    while (parents_[site] != site) site = parents_[site];
    return site;
  }
  void join(std::size_t a, std::size_t b) { parents_[find(a)] = find(b); }

 private:
  std::vector<std::size_t> parents_;
};

// Sites that links without delay join: each to its holder, unless that link was declared.
Groups joined_for_free(const TopologyOptions& topology) {
  Groups out(topology.sites.size());
  for (std::size_t s = 0; s < topology.sites.size(); ++s) {
    const Site& site = topology.sites[s];
    const auto holder = index_of(topology.sites, site.within);
    const bool declared = algo::any_of(
        topology.links, [&](const Link& link) { return joins(link, site.name, site.within); });
    if (holder && !declared) out.join(s, *holder);
  }
  return out;
}

std::string name_of(TopologyOptions::Kind kind) {
  return member_tree(kind).text;
}

// Consecutive hosts are written as ranges: `node-1..node-50`.
template <bool Clients>
Tree hosts_tree(const Site& site) {
  std::vector<Address> hosts = site.hosts;
  algo::erase_if(hosts, [](Address host) { return is_client(host) != Clients; });
  Tree out = make_list({});
  for (std::size_t i = 0; i < hosts.size();) {
    std::size_t last = i;
    while (last + 1 < hosts.size() && hosts[last + 1].value == hosts[last].value + 1) ++last;
    const std::string first = to_name(hosts[i]);
    out.items.push_back(make_scalar(last == i ? first : first + ".." + to_name(hosts[last])));
    i = last + 1;
  }
  return out;
}

Tree sites_tree(const TopologyOptions& topology) {
  Tree out = make_map({});
  for (const Site& site : topology.sites) {
    out.entries.push_back({site.name, {}, write_form(kSiteForm, site)});
  }
  return out;
}

// Names, and ranges of them such as node-1..node-50.
void read_site_hosts(ReadContext& in, const Entry& entry, Site& site, SiteOfHost& site_of) {
  const auto& [name, mark, value] = entry;
  const std::string key = normal_name(name);
  const auto wanted = key == "nodes"     ? "nodes such as node-1, or node-1..node-50"
                      : key == "clients" ? "clients such as client-1, or client-1..client-5"
                                         : "a map, or hosts such as node-1, or node-1..node-50";
  if (!value.is_list() && !value.is_scalar()) return wrong(in, value, name, wanted);
  for (const Tree& item : one_or_many(value)) {
    if (!item.is_scalar()) {
      wrong(in, item, name, wanted);
      continue;
    }
    const std::size_t dots = item.text.find("..");
    const auto first = read_address(in, make_scalar(item.text.substr(0, dots), item.mark), name);
    const auto last =
        dots == std::string::npos
            ? first
            : read_address(in, make_scalar(item.text.substr(dots + 2), item.mark), name);
    if (!first || !last) continue;
    const bool clients = is_client(*first);
    if (first->is_none() || is_client(*last) != clients || *last < *first ||
        (key == "nodes" && clients) || (key == "clients" && !clients)) {
      wrong(in, item, name, wanted);
      continue;
    }
    for (Address host = *first; host <= *last; host = host.next()) {
      const auto [at, is_new] = site_of.emplace(host, site.name);
      if (is_new) {
        site.hosts.push_back(host);
      } else {
        in.problems.add(item.mark, to_name(host) + " is already in `" + at->second + "`",
                        "list a host in its innermost site only");
      }
    }
  }
}

void read_site(ReadContext& in, const Entry& entry, SiteOfHost& site_of) {
  Site site{.name = entry.key};
  if (const auto odd = find_lookalike(entry.key); odd && !odd->of_script && !in.is_generated) {
    in.notes.insert(to_text(entry.mark) + ": the site `" + entry.key + "` has " + odd->name);
  }
  const Tree& value = entry.value;
  if (!value.is_map()) {
    read_site_hosts(in, entry, site, site_of);
  } else if (is_pick(value)) {
    return wrong(in, value, entry.key, "a map");
  }
  read_form(in, value, "a site", kSiteForm, site);
  for (const Entry& each : value.entries) {
    if (same_name(each.key, "nodes") || same_name(each.key, "clients"))
      read_site_hosts(in, each, site, site_of);
  }
  std::sort(site.hosts.begin(), site.hosts.end());
  in.schedule.topology.sites.push_back(std::move(site));
}

void check_site_tree(ReadContext& in, const Tree& sites) {
  const std::vector<Site>& all = in.schedule.topology.sites;
  for (const Site& site : all) {
    if (site.within.empty()) continue;
    const Tree* const declared = sites.find(site.name)->find("within");
    const Mark& mark = declared->mark;
    const auto holder = index_of(all, site.within);
    if (!holder) {
      in.problems.add(mark, "there is no site `" + site.within + "`",
                      known_hint(site.within, names_of(all)));
      continue;
    }
    std::string way = "`" + site.name + "`";
    auto at = holder;
    for (std::size_t steps = 0; at && all[*at].name != site.name && steps < all.size(); ++steps) {
      way += " within `" + all[*at].name + "`";
      at = index_of(all, all[*at].within);
    }
    if (at && all[*at].name == site.name) {
      in.problems.add(
          mark, "`" + site.name + "` is within itself: " + way + " within `" + site.name + "`");
    } else if (all[*holder].kind >= site.kind) {
      in.problems.add(mark,
                      "a " + name_of(site.kind) + " cannot be within the " +
                          name_of(all[*holder].kind) + " `" + site.within + "`",
                      "a region contains zones and racks; a zone contains racks");
    }
  }
}

void read_bandwidth(ReadContext& in, const Tree& value, TopologyOptions::Link& link) {
  const auto size = read_as<Size>(in, value, "bandwidth", ParamType::size);
  if (size) link.bandwidth_bytes_per_s = size->bytes;
}

void read_site_link(ReadContext& in, const Tree& item) {
  if (!want_map(in, item, "links")) return;
  Link link;
  read_form(in, item, "a link of the topology", kSiteLinkForm, link);
  if (link.name.empty()) link.name = link.a + "--" + link.b;
  in.schedule.topology.links.push_back(std::move(link));
}

void read_ends(ReadContext& in, const Tree& ends, Link& link) {
  constexpr std::string_view wanted = "two sites such as [eu, us]";
  if (!ends.is_list() || ends.items.size() != 2) return wrong(in, ends, "between", wanted);
  for (std::size_t i = 0; i < 2; ++i) {
    const Tree& end = ends.items[i];
    if (!end.is_scalar()) {
      wrong(in, end, "between", wanted);
    } else if (!index_of(in.schedule.topology.sites, end.text)) {
      in.problems.add(end.mark, "there is no site `" + end.text + "`",
                      known_hint(end.text, names_of(in.schedule.topology.sites)));
    }
    (i == 0 ? link.a : link.b) = end.text;
  }
  if (link.a == link.b && !link.a.empty()) {
    in.problems.add(ends.mark, "a link from `" + link.a + "` to itself",
                    "hosts in the same site need no link");
  }
}

void check_site_links(ReadContext& in, const Tree& sites, const Tree& links) {
  if (!in.problems.empty()) return;  // names may be wrong
  const TopologyOptions& topology = in.schedule.topology;
  const Groups free = joined_for_free(topology);
  Groups joined = free;
  for (std::size_t l = 0; l < topology.links.size(); ++l) {
    const Link& link = topology.links[l];
    const Mark& mark = links.items[l].mark;
    for (std::size_t before = 0; before < l; ++before) {
      const Link& other = topology.links[before];
      if (joins(other, link.a, link.b)) {
        in.problems.add(mark, "`" + link.a + "` and `" + link.b + "` are already linked by `" +
                                  other.name + "`");
      } else if (other.name == link.name) {
        in.problems.add(mark, "two links are called `" + link.name + "`");
      }
    }
    const std::size_t a = index_of(topology.sites, link.a).value();
    const std::size_t b = index_of(topology.sites, link.b).value();
    if (free.find(a) == free.find(b)) {
      in.problems.add(mark,
                      "this link would never be used: `" + link.a + "` and `" + link.b +
                          "` are already connected without delay through their parent sites",
                      "link a site to its parent, such as between: [" + link.a + ", " +
                          (topology.sites[a].within.empty() ? link.b : topology.sites[a].within) +
                          "], to add a delay to that path");
    }
    for (const LatencyOptions* const latency :
         {&link.latency, link.back ? &*link.back : &link.latency}) {
      if (make_distribution(*latency)->mean()) continue;
      in.problems.add(mark,
                      "routing needs the mean latency of each link, and this " +
                          latency->distribution + " has none",
                      "a pareto distribution has a mean only if its shape is above 1");
      break;
    }
    joined.join(a, b);
  }
  for (std::size_t s = 1; s < topology.sites.size(); ++s) {
    if (joined.find(s) == joined.find(0)) continue;
    const std::string& name = topology.sites[s].name;
    const Tree& site = *sites.find(name);
    in.problems.add(
        site.mark, "`" + name + "` cannot reach `" + topology.sites[0].name + "`",
        "link it: { between: [" + topology.sites[0].name + ", " + name + "], latency: 40ms }");
    return;
  }
}

}  // namespace

// Links name sites, so the sites are read first.
const Form<TopologyOptions> kTopologyForm = {
    {"sites", "sites", "Sites by name, each a map or a list of hosts", nullptr, sites_tree},
    {"links", "site-links", "Links between sites; messages take the path of least mean latency",
     nullptr,
     [](const TopologyOptions& topology) { return write_list(kSiteLinkForm, topology.links); }},
};

void read_topology(ReadContext& in, const Tree& topology) {
  if (!want_map(in, topology, "topology")) return;
  read_form(in, topology, "`topology`", kTopologyForm, in.schedule.topology);
  const Tree nothing = make_list({});
  const Tree* sites = topology.find("sites");
  if (sites == nullptr || !want_map(in, *sites, "sites")) sites = &nothing;
  const Tree* links = topology.find("links");
  if (links == nullptr) links = &nothing;
  if (!links->is_list()) wrong(in, *links, "links", "a list of { between: [site, site], latency }");
  SiteOfHost site_of;
  for (const Entry& entry : sites->entries) read_site(in, entry, site_of);
  check_site_tree(in, *sites);
  for (const Tree& item : links->items) read_site_link(in, item);
  check_site_links(in, *sites, *links);
}

const Form<TopologyOptions::Site> kSiteForm = {
    member<&Site::kind>("kind", "site-kind", "Regions contain zones and racks; zones contain racks",
                        kAlways),
    member<&Site::within>("within", "string", "The site that contains this one"),
    {"nodes", "strings", "Its nodes: node-1, node-1..node-50, or a list", nullptr,
     hosts_tree<false>},
    {"clients", "strings", "Its clients: client-1, client-1..client-5, or a list", nullptr,
     hosts_tree<true>},
};

const Form<TopologyOptions::Link> kSiteLinkForm = {
    {"between", "two-sites", "The two sites", by<read_ends>,
     [](const Link& link) {
       return make_list({make_scalar(link.a), make_scalar(link.b)});
     },
     kRequired},
    member<&Link::latency>("latency", "latency", "One-way delay, added to `network.latency`",
                           kRequired),
    member<&Link::back>("back", "latency", "Delay in the other direction (default: `latency`)"),
    {"bandwidth", "size", "Bytes per second in each direction (0B: unlimited)", by<read_bandwidth>,
     [](const Link& link) { return tree_of(Size{link.bandwidth_bytes_per_s}); }},
    member<&Link::loss>("loss", "share", "Share of datagrams and stream segments that are lost"),
    {"name", "string", "Name by which faults refer to the link (default: A--B)", into<&Link::name>,
     [](const Link& link) {
       return link.name == link.a + "--" + link.b ? Tree{} : make_scalar(link.name);
     }},
};

}  // namespace rejoin::sim
