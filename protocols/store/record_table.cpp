#include "protocols/store/record_table.hpp"

#include "model/check.hpp"

namespace rejoin::store {

namespace {

// The record without its key. It never leaves the process, so that fields may come and go.
template <class AnyRecord>
struct Rest {
  std::uint64_t seq = 0;
  AnyRecord& record;
  REJOIN_FIELDS(seq, record.value, record.deleted, record.version, record.origin, record.causality)
};

}  // namespace

std::optional<Held> RecordTable::get(const Key& key) const {
  const std::optional<ByteView> rest = find(key);
  if (!rest) return std::nullopt;
  return unpack(key, *rest);
}

// Decodes in place: moving a record costs a third as much as decoding it.
std::optional<Record> RecordTable::record_of(const Key& key) const {
  std::optional<Record> out;
  if (const std::optional<ByteView> rest = find(key)) {
    Rest<Record> fields{0, out.emplace()};
    fields.record.key = key;
    CHECK_THAT(Reader::get_fields(*rest, fields));
  }
  return out;
}

std::optional<std::uint64_t> RecordTable::sequence_of(const Key& key) const {
  const std::optional<ByteView> rest = find(key);
  if (!rest) return std::nullopt;
  return Reader(*rest).varint();
}

void RecordTable::put(const Record& record, std::uint64_t seq) {
  packed_.clear();
  packed_.put_fields(Rest<const Record>{seq, record});
  const bool was_hashed = hashed_.erase(record.key);
  if (size() < kHashedFrom || !hashed_.insert(record.key, packed_.view())) {
    entries_.put(record.key, packed_.view());
  } else if (!was_hashed) {
    entries_.put(record.key, {});
  }
}

Held RecordTable::unpack(std::string_view key, ByteView rest) const {
  if (rest.empty()) rest = hashed_.find(key).value_or(rest);
  Held held;
  held.record.key = key;
  Rest<Record> fields{0, held.record};
  CHECK_THAT(Reader::get_fields(rest, fields));
  held.seq = fields.seq;
  return held;
}

}  // namespace rejoin::store
