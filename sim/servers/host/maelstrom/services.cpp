#include "sim/servers/host/maelstrom/services.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <utility>

#include "model/tree_map.hpp"

namespace rejoin::sim::real::maelstrom {

namespace {

using Json = nlohmann::json;

constexpr int kNotSupported = 10;  // errors of the protocol
constexpr int kMalformed = 12;
constexpr int kNoSuchKey = 20;
constexpr int kOtherValue = 22;

Json error(int code, const std::string& text) {
  return {{"type", "error"}, {"code", code}, {"text", text}};
}

// One copy of a store. Each write has a timestamp, by which copies are merged.
class Store {
 public:
  // Whether a value was changed. As in Maelstrom, writing the same value again is no change.
  bool answer(const Json& body, Json& out) {
    const std::string type = body.value("type", "");
    const auto key = body.find("key");
    if (type != "read" && type != "write" && type != "cas") {
      out = error(kNotSupported, "a store knows read, write and cas, and no " + type);
      return false;
    }
    if (key == body.end()) {
      out = error(kMalformed, "`" + type + "` lacks its `key`");
      return false;
    }
    const auto held = values_.find(*key);
    if (type == "write") return put(*key, body.value("value", Json()), "write_ok", out);
    if (type == "cas" && held == values_.end() && body.value("create_if_not_exists", false)) {
      return put(*key, body.value("to", Json()), "cas_ok", out);
    }
    if (held == values_.end()) {
      out = error(kNoSuchKey, "there is no key " + key->dump());
      return false;
    }
    if (type == "read") {
      out = {{"type", "read_ok"}, {"value", held->second.value}};
      return false;
    }
    const Json from = body.value("from", Json());
    if (held->second.value != from) {
      out = error(kOtherValue,
                  "the value is " + held->second.value.dump() + ", and not " + from.dump());
      return false;
    }
    return put(*key, body.value("to", Json()), "cas_ok", out);
  }

  // A store with only the key of that request, if this one has it.
  [[nodiscard]] Store part_for(const Json& body) const {
    Store out;
    const auto key = body.find("key");
    const auto held = key == body.end() ? values_.end() : values_.find(*key);
    if (held != values_.end()) out.values_.insert(*held);
    return out;
  }

  void merge(const Store& other) {
    clock_ = std::max(clock_, other.clock_);
    for (const auto& [key, theirs] : other.values_) {
      const auto [mine, is_new] = values_.try_emplace(key, theirs);
      if (!is_new && mine->second < theirs) mine->second = theirs;
    }
  }

 private:
  struct Held {
    std::uint64_t time = 0;
    Json value{};
    // The later one; of two at one time the greater.
    friend bool operator<(const Held& a, const Held& b) {
      return a.time != b.time ? a.time < b.time : a.value < b.value;
    }
  };

  bool put(const Json& key, Json value, const char* type, Json& out) {
    const auto held = values_.find(key);
    const bool differs = held == values_.end() || held->second.value != value;
    values_[key] = {.time = ++clock_, .value = std::move(value)};
    out = {{"type", type}};
    return differs;
  }

  std::uint64_t clock_ = 0;  // Lamport's
  TreeMap<Json, Held> values_;
};

class LinearizableStore final : public Service {
 public:
  Json answer(const std::string& /*from*/, const Json& body, const Draw& /*draw*/) override {
    Json out;
    (void)store_.answer(body, out);
    return out;
  }

 private:
  Store store_;
};

// Who only reads may see the past, but never goes back in it. Changes are made to the newest state.
class SequentialStore final : public Service {
 public:
  Json answer(const std::string& from, const Json& body, const Draw& draw) override {
    const std::uint64_t oldest = newest_ - changes_.size();
    std::uint64_t& seen = seen_[from];
    seen = std::max(seen, oldest);
    const std::uint64_t at = seen + draw(newest_ - seen + 1);
    const Json key = body.value("key", Json());
    Store current = store_.part_for(body);
    // In state `at`, the key had the value that its next change replaced.
    const auto next =
        std::find_if(changes_.begin() + static_cast<std::ptrdiff_t>(at - oldest), changes_.end(),
                     [&key](const Change& each) { return each.key == key; });
    Store tried = next == changes_.end() ? current : next->before;
    Json out;
    if (!tried.answer(body, out)) {
      seen = at;
      return out;
    }
    // A write of an equal value changes nothing, not even the spelling of a number.
    if (Store(current).answer(body, out)) {
      store_.answer(body, out);
      changes_.push_back({.key = key, .before = std::move(current)});
      if (changes_.size() == kStates) changes_.pop_front();
      ++newest_;
    }
    seen = newest_;
    return out;
  }

 private:
  struct Change {
    Json key{};
    Store before{};  // only that key
  };
  static constexpr std::size_t kStates = 32;  // the newest one, and those that can still be read
  Store store_;
  std::uint64_t newest_ = 0;  // the number of that state
  std::deque<Change> changes_;
  TreeMap<std::string, std::uint64_t> seen_;
};

// Copies that tell one another now and then. Any of them answers.
class ConvergingStore final : public Service {
 public:
  Json answer(const std::string& /*from*/, const Json& body, const Draw& draw) override {
    const std::uint64_t to = draw(copies_.size());
    const std::uint64_t source = draw(copies_.size());
    if (to != source) copies_[to].merge(copies_[source]);
    Json out;
    (void)copies_[draw(copies_.size())].answer(body, out);
    return out;
  }

 private:
  std::array<Store, 5> copies_;
};

class Timestamps final : public Service {
 public:
  Json answer(const std::string& /*from*/, const Json& body, const Draw& /*draw*/) override {
    const std::string type = body.value("type", "");
    if (type != "ts") return error(kNotSupported, "lin-tso knows ts, and no " + type);
    return {{"type", "ts_ok"}, {"ts", next_++}};
  }

 private:
  std::uint64_t next_ = 0;
};

}  // namespace

std::unique_ptr<Service> make_service(std::string_view name) {
  if (name == "lin-kv") return std::make_unique<LinearizableStore>();
  if (name == "seq-kv") return std::make_unique<SequentialStore>();
  if (name == "lww-kv") return std::make_unique<ConvergingStore>();
  if (name == "lin-tso") return std::make_unique<Timestamps>();
  return nullptr;
}

}  // namespace rejoin::sim::real::maelstrom
