// Reads and writes the keys of `cluster.system` that are about ownership, repair and membership.
#include "model/command_words.hpp"
#include "model/system.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

void read_owners(ReadContext& in, const Tree& value, Sharding& out) {
  if (!value.is_map() && !is_request(value.text))
    return wrong(in, value, "owners", "a request such as \"GET :8080/owners/{key}\"");
  out.owners = read_request(in, value, "owners");
}

void read_repaired(ReadContext& in, const Tree& value, Sharding& out) {
  RepairClaim& claim = out.repaired;
  claim.is_ready = value.text == "ready";
  if (claim.is_ready) return;
  if (!value.is_map() && !is_request(value.text)) {
    return wrong(in, value, "repaired",
                 "one of `ready`, a request such as \"GET :8080/synced\", and { logged: PATTERN }");
  }
  claim.request = read_request(in, value, "repaired", kRequestForm, known_keys(kRepairClaimForm));
  read_known(in, value, kRepairClaimForm, claim);
  if (claim.logged.empty()) return;
  const std::string problem = problem_of_pattern(claim.logged, in.schedule.cluster.system);
  if (!problem.empty()) in.problems.add(mark_of(value, "logged", value.mark), problem);
}

Tree repaired_tree(const Sharding& sharding) {
  const RepairClaim& claim = sharding.repaired;
  if (claim.is_ready) return make_scalar("ready");
  return claim.logged.empty() ? request_tree(claim.request) : write_form(kRepairClaimForm, claim);
}

void read_leave(ReadContext& in, const Tree& value, Sharding& out) {
  if (!value.is_map() && !is_request(value.text)) {
    return wrong(in, value, "leave",
                 "either a request such as \"POST :8080/drain\", or { run: COMMAND }");
  }
  out.leave = read_request(in, value, "leave");
  check_probe_command(in, value, out.leave);
}

}  // namespace

const Form<Sharding> kShardingForm = {
    {"not-owner", "answers",
     "With `cluster.replication`: the statuses, error codes or conditions by which a direct read "
     "says "
     "that the node does not own the key (default: 421)",
     [](ReadContext& in, const Entry& entry, Sharding& out) {
       for (const Tree& item : one_or_many(entry.value))
         out.not_owner.push_back(
             read_as<std::string>(in, item, entry.key, ParamType::text).value_or(""));
     },
     [](const Sharding& sharding) {
       Tree out = make_list({});
       for (const std::string& each : sharding.not_owner) out.items.push_back(make_scalar(each));
       return out;
     }},
    {"owners", "request",
     "With `cluster.replication`: a request whose reply names the owners of a key, such as GET "
     ":8080/owners/{key}",
     by<read_owners>, [](const Sharding& sharding) { return request_tree(sharding.owners); }},
    {"repaired", "repair-claim",
     "How a node claims to have caught up after its start: `ready`, a request that succeeds, or "
     "{ logged: PATTERN }",
     by<read_repaired>, repaired_tree},
    member<&Sharding::repaired_covers>(
        "repaired-covers", "claim-scope",
        "The keys that the claim of `repaired` covers: `kept-keys`, which the node has owned ever "
        "since (default), or `gained-keys`, which adds those that it comes to own later"),
    {"leave", "request",
     "How the step `leave` tells a node to hand over its data: a request, or { run: COMMAND } "
     "(default: SIGTERM)",
     by<read_leave>, [](const Sharding& sharding) { return request_tree(sharding.leave); }},
    member<&Sharding::notices_after>(
        "notices-after", "duration",
        "How long the system takes to treat a dead node as gone; `nemesis.tolerates` draws shorter "
        "and longer outages"),
};

// Besides the keys of a request.
const Form<RepairClaim> kRepairClaimForm = {
    member<&RepairClaim::logged>("logged", "string",
                                 "A pattern of the line that a node logs once it has caught up"),
};

void read_sharding(ReadContext& in, const Tree& keys, SystemOptions& out) {
  read_entries(in, keys, "`system`", kShardingForm, out.sharding);
  const auto reject = [&](const std::string& key, const std::string& why, const char* hint) {
    if (const Tree* const value = keys.find(key))
      in.problems.add(value->mark, '`' + key + "` " + why, hint);
  };
  if (out.sharding.notices_after.value_or(1s) < 100ms || out.sharding.notices_after > 1h)
    reject("notices-after", "must be between 100ms and 1h", "");
  if (out.sharding.repaired.empty()) {
    reject("repaired-covers", "needs `repaired`, which says how a node claims to have caught up",
           "add `repaired`, or remove `repaired-covers`");
  } else if (in.schedule.cluster.copies == 0) {
    reject("repaired-covers", "needs `cluster.replication`, the number of copies of a key",
           "without that, every node owns every key and gains none");
  }
  if (out.name != kProgramSystem) {
    const std::string why = "applies only to unmodified programs";
    reject("not-owner", why, "answer direct reads with \"not-owner\" or REJOIN_NOT_OWNER instead");
    reject("owners", why, "answer direct reads with \"not-owner\" or REJOIN_NOT_OWNER instead");
    reject("leave", why, "the step `leave` stops other nodes for good");
    if (!out.sharding.repaired.request.empty())
      reject("repaired", "is a request, which " + why, "use `ready` or { logged: PATTERN }");
  } else if (in.schedule.cluster.copies == 0) {
    for (const char* const key : {"not-owner", "owners"}) {
      reject(key, "needs `cluster.replication`, the number of copies of a key",
             "without that, every node owns every key");
    }
  }
}

}  // namespace rejoin::sim
