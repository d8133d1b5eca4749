#include "sim/init/deployments/grouping.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"

namespace rejoin::app::deployments {

namespace {

// Lists of words, each between spaces.
using WordList = std::string_view;

constexpr WordList kFirstWords = " master primary leader seed first bootstrap main one ";
constexpr WordList kReplicaWords =
    " replica replicas slave slaves secondary follower followers standby second third fourth fifth "
    "two three four five six node nodes peer member instance join joiner read write ";
// Services that stand beside a store, whatever their number.
constexpr WordList kSideWords =
    " sentinel proxy haproxy nginx envoy traefik lb balancer router gateway mongos pgbouncer "
    "pgpool arbiter witness ui gui web webui frontend admin dashboard console manager commander "
    "insight exporter monitor metrics prometheus grafana jaeger kibana logstash client cli app api "
    "worker agent producer consumer test tests tester bench benchmark backup registry connect ";
// Services that coordinate another store, if there is one.
constexpr WordList kCoordinatorWords =
    " zookeeper zoo zk keeper etcd consul coordinator controller config configsvr cfg meta "
    "metadata pd mgmd discovery ";
constexpr WordList kSetupWords =
    " init initdb initialize initializer initiate initiator setup configure configurator create "
    "creator createbuckets migrate migration migrations provision provisioner release job ";
// Subcommands that say how a server starts, and not what it is.
constexpr WordList kStartWords = " start run serve server init new ";

bool is_listed(const std::string& word, WordList list) {
  return list.find(' ' + word + ' ') != WordList::npos;
}

// The runs of letters, in lower case: `redisNode-1a` has redis, node and a.
Words name_parts(const std::string& name) {
  Words out;
  char before = ' ';
  for (const char c : name) {
    if (is_letter(c)) {
      if (!is_letter(before) || (before >= 'a' && c < 'a')) out.emplace_back();
      out.back() += ascii_lower({&c, 1});
    }
    before = c;
  }
  return out;
}

// The size of the listed word that is the part, or that ends it, as in `pgmaster`. 0: none.
std::size_t listed_ending(const std::string& part, WordList list) {
  constexpr std::size_t kEndingMin = 5;  // shorter words end others by chance
  for (std::size_t at = 0; at == 0 || at + kEndingMin <= part.size(); ++at) {
    if (is_listed(part.substr(at), list)) return part.size() - at;
  }
  return 0;
}

std::string listed_part(const std::string& name, WordList list) {
  for (const std::string& part : name_parts(name)) {
    if (const std::size_t size = listed_ending(part, list)) return part.substr(part.size() - size);
  }
  return {};
}

// The name without the parts in which replicas differ.
std::string stem_of(const std::string& name) {
  std::string out;
  for (std::string part : name_parts(name)) {
    part.resize(part.size() -
                std::max(listed_ending(part, kFirstWords), listed_ending(part, kReplicaWords)));
    if (part.size() > 1) append_item(out, part, "-");
  }
  return out;
}

// The words of the command, with those of a shell's script in place of the shell.
Words spoken_words(const Service& service) {
  Words words = service.command();
  if (words.size() < 3 || !is_shell(words[0]) || !words[1].starts_with('-')) return words;
  words = split_at(words[2], " \t\n;");
  std::erase(words, "");
  return words;
}

// The last of the first two words, before any option, that could be a program or subcommand.
std::string subcommand_of(const Service& service) {
  const Words words = service.command();
  std::string out;
  for (std::size_t i = 0; i < std::min<std::size_t>(words.size(), 2); ++i) {
    if (words[i].starts_with('-') || is_shell(words[i])) break;
    const std::string word = i == 0 ? base_name(words[i]) : words[i];
    if (algo::all_of(word, is_name_char) && !is_listed(word, kStartWords) && !stem_of(word).empty())
      out = word;
  }
  return out;
}

// A side service may have a replica's name, and differ only in its command.
std::string side_command_of(const Service& service) {
  for (const std::string& word : spoken_words(service)) {
    if (word == "--sentinel" || word.ends_with("-sentinel")) return "sentinel";
  }
  const std::string word = listed_part(subcommand_of(service), kSideWords);
  return word == "agent" ? "" : word;  // Consul's servers and clients have that subcommand.
}

bool has_word_of(const Service& service, WordList list) {
  // An image that is named after the service may add the names of its plugins.
  const std::string image = base_name(service.origin);
  const bool is_namesake = is_any_of(stem_of(service.name), name_parts(image));
  return !listed_part(service.name + ' ' + (is_namesake ? "" : image), list).empty();
}

bool is_side_service(const Service& service) {
  return has_word_of(service, kSideWords) || !side_command_of(service).empty();
}

bool has_same_origin(const Service& a, const Service& b) {
  return stem_of(a.origin) == stem_of(b.origin);
}

// The names of its options, variables and volumes.
TreeSet<std::string> setting_names(const Service& service) {
  TreeSet<std::string> out;
  for (const std::string& word : spoken_words(service)) {
    if (word.starts_with('-')) out.insert(word.substr(0, word.find('=')));
  }
  for (const auto& [name, value] : service.environment) out.insert(name);
  for (const auto& [path, content] : service.volumes) out.insert(path);
  return out;
}

bool share_most_settings(const Service& a, const Service& b) {
  const TreeSet<std::string> first = setting_names(a);
  const TreeSet<std::string> second = setting_names(b);
  const auto shared = static_cast<std::size_t>(
      algo::count_if(first, [&](const auto& name) { return second.contains(name); }));
  return 2 * shared >= std::max(first.size(), second.size());
}

// Whether both run one program, with mostly the same settings.
bool is_configured_alike(const Service& a, const Service& b) {
  return has_same_origin(a, b) && subcommand_of(a) == subcommand_of(b) && share_most_settings(a, b);
}

// One program may have a mode for each role, with its own options: `-v=1 master` and `-v=1 s3`.
bool run_different_modes(const Service& a, const Service& b) {
  const auto mode_of = [](const Service& service) -> std::string {
    const auto word = std::ranges::find_if_not(service.arguments, [](const std::string& each) {
      return each.starts_with('-') && each.find('=') != std::string::npos;
    });
    if (word == service.arguments.end() || word + 1 == service.arguments.end() ||
        !word[1].starts_with('-') || !is_letter(word->empty() ? ' ' : word->front()))
      return {};
    const std::string letters = join(name_parts(*word), "");
    return is_listed(letters, kFirstWords) || is_listed(letters, kReplicaWords) ? "member"
                                                                                : letters;
  };
  const std::string first = mode_of(a);
  const std::string second = mode_of(b);
  const auto is_subcommand = [](const std::string& mode) {
    return !mode.empty() && !is_shell(mode) && !is_listed(mode, kStartWords);
  };
  return is_subcommand(first) && is_subcommand(second) && first != second &&
         stem_of(a.name).empty() && stem_of(b.name).empty() && !share_most_settings(a, b);
}

bool are_replicas(const Service& a, const Service& b) {
  if (a.is_one_shot || b.is_one_shot || !has_same_origin(a, b) || run_different_modes(a, b))
    return false;
  const std::string first = stem_of(a.name);
  const std::string second = stem_of(b.name);
  const std::string side = side_command_of(a);
  if (side == side_command_of(b) && (first == second || side == "sentinel")) return true;
  if (is_side_service(a) || is_side_service(b)) return first == second && is_configured_alike(a, b);
  if (has_word_of(a, kCoordinatorWords) != has_word_of(b, kCoordinatorWords)) return false;
  const auto hides_command = [](const Service& each) {
    return each.command().empty() || is_shell(each.command().front());
  };
  const bool may_run_alike =
      subcommand_of(a) == subcommand_of(b) || hides_command(a) || hides_command(b);
  // `redis` and `replica-1`. Without an image, the origin is the program, and names say less.
  if ((first.empty() || second.empty() || a.image.empty()) && may_run_alike) return true;
  // `east` and `west`, but not `orders-1` and `users-1`, which are numbered separately.
  const auto is_single = [](const Service& each) {
    return each.instances.size() == 1 && algo::none_of(each.name, is_digit);
  };
  return is_single(a) && is_single(b) && is_configured_alike(a, b);
}

std::size_t node_count(const Role& role) {
  std::size_t out = 0;
  for (const Service* service : role.services) out += service->instances.size();
  return out;
}

// Greater for a role that is more likely the store. The weights only rank the kinds of evidence.
int store_score(const Role& role, const std::vector<Service>& all) {
  const Service& first = *role.services.front();
  if (first.is_one_shot) return -1000;
  const int size = static_cast<int>(std::min<std::size_t>(node_count(role), 9));
  const bool is_needed = algo::any_of(all, [&](const Service& other) {
    return algo::count(role.services, &other) == 0 &&
           algo::any_of(role.services,
                        [&](const Service* own) { return other.start_after.contains(own->name); });
  });
  return size + (size > 1 ? 50 : 0) + (is_needed ? 5 : 0) + (first.volumes.empty() ? 0 : 10) -
         (is_side_service(first) ? 100 : 0) - (has_word_of(first, kCoordinatorWords) ? 30 : 0);
}

bool is_role_name(const std::string& name) {
  return !name.empty() && is_letter(name.front()) && !name.starts_with("x-") &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_") == std::string::npos &&
         !is_builtin_placeholder(name) && name != "env" && name != "lbrace";
}

std::string name_for(const Role& role, const std::vector<Role>& all) {
  const auto is_free = [&](const std::string& name) {
    return is_role_name(name) &&
           algo::none_of(all, [&](const Role& other) { return same_name(other.name, name); });
  };
  const Service& first = *role.services.front();
  const std::string stem = stem_of(first.name);
  const bool is_common =
      algo::all_of(role.services, [&](const Service* each) { return stem_of(each->name) == stem; });
  const std::string origin = stem_of(base_name(first.origin));
  const std::string fallback = &role == &all.front() ? "store" : "helper";
  for (const std::string& name :
       {is_common ? stem : "", side_command_of(first), origin, fallback}) {
    if (is_free(name)) return name;
  }
  // Role names have no digits.
  std::string name = (is_role_name(stem) ? stem : fallback) + "-b";
  while (!is_free(name)) {
    if (name.back() == 'z') name += 'a';
    ++name.back();
  }
  return name;
}

tl::expected<std::vector<Role>, std::string> given_roles(std::vector<Service>& services,
                                                         const GivenRoles& given) {
  std::vector<Role> out;
  TreeSet<std::string> taken;
  for (const auto& [name, members] : given) {
    const std::string where = "--role " + name + ": ";
    if (!is_role_name(name)) {
      return tl::unexpected(where +
                            "the name of a role has lower-case letters, `-` and `_`, and is not "
                            "that of a placeholder such as `node`, `data` or `peers`");
    }
    if (algo::any_of(out, [&n = name](const Role& each) { return same_name(each.name, n); }))
      return tl::unexpected(where + "the role is given twice; list its services with commas");
    if (members.empty()) return tl::unexpected(where + "expected NAME=SERVICE,SERVICE");
    out.push_back({name, {}});
    for (const std::string& member : members) {
      if (!taken.insert(member).second)
        return tl::unexpected(where + member + " is already in a role, and can have only one");
      out.back().services.push_back(&*algo::find(services, member, &Service::name));
      if (out.back().services.back()->is_one_shot != out.back().services.front()->is_one_shot) {
        return tl::unexpected(where + "only one of " + members.front() + " and " + member +
                              " runs once and ends, so they need separate roles");
      }
    }
  }
  return out;
}

bool is_evident_job(const Service& service, const std::vector<Service>& all) {
  const Words words = spoken_words(service);
  const std::string text = ' ' + join(words, " ") + ' ';
  const auto says = [&](std::string_view part) { return text.find(part) != std::string::npos; };
  if (service.restart == "always" || !service.ports.empty() || says(" tail -f") ||
      says(" sleep inf") || says(" while true"))
    return false;
  const bool is_client =
      !words.empty() && (words[0].ends_with("-cli") || words[0].ends_with("ctl"));
  if (is_client && (says(" create ") || says(" init "))) return true;
  if (listed_part(service.name, kSetupWords).empty()) return false;
  // The server that initializes a cluster may have such a name too.
  return is_any_of("init", words) || algo::none_of(all, [&](const Service& other) {
           return listed_part(other.name, kSetupWords).empty() && !setting_names(other).empty() &&
                  is_configured_alike(service, other) &&
                  service.command().empty() == other.command().empty();
         });
}

}  // namespace

bool is_earlier_name(const std::string& a, const std::string& b) {
  const auto key = [](const std::string& name) {
    constexpr std::size_t kWidth = 20;
    std::string out = listed_part(name, kFirstWords).empty() ? "1" : "0";
    for (std::size_t at = 0; at < name.size();) {
      const std::size_t digits =
          std::min(name.find_first_not_of("0123456789", at), name.size()) - at;
      if (digits != 0) out.append(kWidth - std::min(digits, kWidth), '0');
      out += name.substr(at, std::max<std::size_t>(digits, 1));
      at += std::max<std::size_t>(digits, 1);
    }
    return std::pair(out, name);
  };
  return key(a) < key(b);
}

void guess_one_shots(std::vector<Service>& services, const GivenRoles& given, Notes& notes) {
  for (Service& service : services) {
    const bool is_store = !given.empty() && is_any_of(service.name, given.front().second);
    if (service.is_one_shot || is_store || services.size() == 1 ||
        !is_evident_job(service, services))
      continue;
    service.is_one_shot = true;
    notes.add(
        "Judging by name and command, the work of {} is setup that ends, so the timeline waits for "
        "it. If it keeps running, replace `one-shot: true` with `data: false, serves: false`.",
        service.name);
  }
}

tl::expected<std::vector<Role>, std::string> group_into_roles(std::vector<Service>& services,
                                                              const GivenRoles& given,
                                                              const std::string& advice,
                                                              Notes& notes) {
  auto roles = given_roles(services, given);
  if (!roles) return roles;
  std::vector<Role> guessed;
  for (Service& service : services) {
    if (algo::any_of(given, [&](auto& role) { return is_any_of(service.name, role.second); }))
      continue;
    const auto role = algo::find_if(guessed, [&](const Role& each) {
      return algo::all_of(each.services,
                          [&](const Service* other) { return are_replicas(service, *other); });
    });
    if (role == guessed.end()) {
      guessed.push_back({"", {&service}});
    } else {
      role->services.push_back(&service);
    }
  }
  algo::stable_sort(guessed, std::greater{},
                    [&](const Role& role) { return store_score(role, services); });
  roles->insert(roles->end(), guessed.begin(), guessed.end());
  if (roles->front().services.front()->is_one_shot) {
    return tl::unexpected(roles->front().services.front()->name +
                          " runs once and ends, but the store must be a server that keeps running");
  }
  Words described;
  for (Role& role : *roles) {
    if (role.name.empty()) role.name = name_for(role, *roles);
    described.push_back('`' + role.name + "` (" + join(role.services, ", ", &Service::name) + ')');
  }
  if (guessed.empty() || services.size() == 1) return roles;
  const Words others(described.begin() + 1, described.end());
  if (others.empty()) {
    notes.add(join_words(names_of(services)) + " are taken to be replicas of one store. " + advice);
    return roles;
  }
  notes.add("The store that clients use is " + std::string(given.empty() ? "taken to be " : "") +
            described.front() + ". Beside it, without clients or checks: " + join_words(others) +
            ". " + advice);
  const auto has_port = [](const Role& role) {
    return algo::any_of(role.services, [](auto* each) { return !each->ports.empty(); });
  };
  for (const Role& role : *roles) {
    if (!given.empty() || has_port(roles->front()) || !has_port(role)) continue;
    notes.add("Clients go straight to the store, although ports are open only on {}.",
              '`' + role.name + '`');
  }
  return roles;
}

}  // namespace rejoin::app::deployments
