#include "sim/builtin/values.hpp"

#include <tuple>
#include <utility>

#include "model/algo.hpp"
#include "model/message.hpp"
#include "model/tree_map.hpp"
#include "protocols/assembly/cluster_fence.hpp"
#include "protocols/coordinator/messages.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/raft/log.hpp"
#include "protocols/raft/messages.hpp"
#include "protocols/replication/raft/command.hpp"
#include "protocols/replication/raft/partition_state.hpp"

namespace rejoin::sim {

namespace builtin_values {
namespace {

namespace groups = replication::groups;

void add_writes(const Record& record, MessageValues& out) {
  for (const Sibling& each : siblings_of(record)) {
    if (!each.origin.client.is_none()) out.values.push_back({each.origin, each.value.size()});
  }
}

void add_writes(const ReplicaWrite& write, MessageValues& out) {
  add_writes(write.record, out);
  // The record of a counter or a set need not name the update that it was sent for.
  algo::erase_if(out.values, [&write](const CarriedValue& each) { return each.write == write.id; });
  out.values.push_back(
      {.write = write.id, .size_bytes = write.record.value.size(), .attempt = write.attempt});
}

void add_writes(const raft::AppendEntries& append, MessageValues& out) {
  if (append.header.group == kClusterGroup) return;
  for (const raft::Entry& entry : append.entries) {
    if (entry.type != raft::EntryType::command) continue;
    const auto command = decode<groups::Command>(entry.command);
    if (command && command->action != groups::Action::read) add_writes(command->record, out);
  }
}

class Decoder final : public ValueReader {
 public:
  MessageValues values_in(const MessageEvent& now, ByteView bytes) override {
    const std::optional<Frame> frame = decode_frame(bytes);
    if (!frame || frame->kind == ReplicaReadReply::kind) return {};
    if (const auto envelope = message_in<fence::Envelope>(*frame))
      return values_in(now, envelope->frame);
    const MessageSpec* const spec = find_message_spec(frame->kind);
    if (spec == nullptr) return {};
    MessageValues out;
    if (const auto request = message_in<ClientRequest>(*frame)) {
      if (changes_key(request->operation)) out.values = {{request->id, request->value.size()}};
    } else if (const auto write = message_in<ReplicaWrite>(*frame)) {
      add_writes(*write, out);
    } else if (const auto append = message_in<raft::AppendEntries>(*frame)) {
      add_writes(*append, out);
    } else if (const auto chunk = message_in<raft::InstallSnapshot>(*frame)) {
      for (const Record& record : records_ended_by(now, *chunk)) add_writes(record, out);
    } else if (frame->kind.channel() == Channel::sync ||
               frame->kind.channel() == Channel::coordinator) {
      spec->visit(frame->body, {.record = [&out](const Record& each) { add_writes(each, out); }});
    }
    if (!out.values.empty()) out.name = spec->name;
    return out;
  }

 private:
  // Returns nothing before the last chunk. A sender may go back to an earlier one.
  std::vector<Record> records_ended_by(const MessageEvent& now, const raft::InstallSnapshot& part) {
    if (part.header.group == kClusterGroup || part.chunk.empty()) return {};
    Bytes& sent = snapshots_[{now.from, now.to, part.header.group}];
    if (part.offset > sent.size()) return {};
    sent.resize(static_cast<std::size_t>(part.offset));
    sent.insert(sent.end(), part.chunk.begin(), part.chunk.end());
    const auto snapshot =
        sent.size() == part.size_bytes ? raft::decode_snapshot(sent) : std::nullopt;
    return snapshot ? groups::PartitionState::records_in(snapshot->state) : std::vector<Record>();
  }

  TreeMap<std::tuple<Address, Address, GroupId>, Bytes> snapshots_;
};

}  // namespace
}  // namespace builtin_values

std::unique_ptr<ValueReader> builtin_value_reader() {
  return std::make_unique<builtin_values::Decoder>();
}

}  // namespace rejoin::sim
