// What sync mechanisms want of the coordinator of their node: written by the SyncManager when it
// makes its mechanisms, read by the coordinator. Nothing here calls the coordinator back; that
// hints have become durable it learns by local::HintsDurable.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "model/ids.hpp"
#include "model/random.hpp"
#include "model/record.hpp"
#include "protocols/node/replica_roles.hpp"

namespace rejoin {

// What a coordinator does when replicas answer a read differently.
struct ReadRepair {
  // The client is answered when as many replicas as the level asks for hold what it is shown; else
  // at once.
  bool blocking = true;
  Share probability{1'000'000};  // of reads at which it is done
  bool local = false;            // only this node's own copy is mended
  bool background = true;        // a read at level one has the others compared, once answered
};

class Absences;  // protocols/membership/absences.hpp

// Keeps writes for owners that did not take them.
class HintKeeper {
 public:
  HintKeeper() = default;
  HintKeeper(const HintKeeper&) = delete;
  HintKeeper& operator=(const HintKeeper&) = delete;
  virtual ~HintKeeper() = default;

  // What it kept before has been read back. Until then it keeps nothing.
  [[nodiscard]] virtual bool ready() const = 0;
  // Keeps the record for the owner, unless it has been away for too long or there are too many,
  // and says under which sequence. The same record again keeps its sequence.
  virtual std::optional<std::uint64_t> keep(NodeId owner, const Record& record) = 0;
  // Hints up to this sequence survive a crash (of this process, or also of its memory: whatever
  // the mechanism was told to do).
  [[nodiscard]] virtual std::uint64_t durable_sequence() const = 0;
  // A message has come from this address: who is there is not away.
  virtual void heard(Address from) = 0;
  // The failure detector records outages here. Null if they do not matter.
  [[nodiscard]] virtual Absences* absences() { return nullptr; }
};

struct ClientRequest;  // protocols/client/messages.hpp

// Serves reads, writes and transactions in place of the coordinator, which keeps direct reads.
class RequestHandler {
 public:
  RequestHandler() = default;
  RequestHandler(const RequestHandler&) = delete;
  RequestHandler& operator=(const RequestHandler&) = delete;
  virtual ~RequestHandler() = default;

  // It gets every try, also before the store is ready. False if the request is malformed.
  [[nodiscard]] virtual bool on_request(Address client, const ClientRequest& request) = 0;
};

struct Coordination {
  RequestHandler* requests = nullptr;     // null: the coordinator asks a quorum
  std::optional<ReadRepair> read_repair;  // none: differences are left as they are
  HintKeeper* hints = nullptr;            // null: nothing is kept for anyone
  // Whether this node may still copy a partition that it owns. Empty: it never does.
  std::function<bool()> is_copying;
  ReplicaRoles roles{};
};

}  // namespace rejoin
