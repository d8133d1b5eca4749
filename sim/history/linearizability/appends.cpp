#include "sim/history/linearizability/appends.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/tree_map.hpp"

namespace rejoin::sim {

namespace appends {
namespace {

constexpr std::uint64_t kNoVersion = std::numeric_limits<std::uint64_t>::max();

class Simplifier {
 public:
  Simplifier(std::span<const Call> calls, Extensions extensions)
      : extensions_(extensions), calls_(calls.begin(), calls.end()) {
    std::uint64_t last = 0;
    for (const Call& call : calls) last = std::max({last, call.version, call.expected});
    for (const Extension& each : extensions)
      last = std::max({last, each.from, each.suffix, each.to});
    unread_ = last + 1;
    numbers_.resize(static_cast<std::size_t>(unread_));
  }

  SimplifiedCalls run() {
    count();
    for (auto each = extensions_.rbegin(); each != extensions_.rend(); ++each) trace_back(*each);
    SimplifiedCalls out;
    for (const Extension& each : extensions_) {
      const Number& suffix = at(each.suffix);
      if (suffix.appends == 0 || !at(each.to).is_useful) continue;
      if (calls_[suffix.append].kind == CallKind::append) out.extensions.push_back(each);
    }
    for (Call& call : calls_) {
      if (call.kind == CallKind::append && !at(call.version).is_useful_suffix) {
        call.kind = CallKind::write;
        call.version = unread_;
      } else if (const auto left = left_by(call); left && !at(*left).is_useful) {
        if (call.kind == CallKind::remove) call.kind = CallKind::write;
        call.version = unread_;
      }
    }
    out.calls = std::move(calls_);
    return out;
  }

 private:
  struct Number {
    // As a version:
    bool is_useful = false;   // a call looks for it, or for an extension of it
    bool was_held = false;    // in every valid order
    std::size_t origins = 0;  // writes and extensions that lead to it
    // As a suffix:
    bool is_useful_suffix = false;
    std::size_t appends = 0;
    std::size_t append = 0;  // the last of these calls
  };

  Number& at(std::uint64_t number) { return numbers_[static_cast<std::size_t>(number)]; }

  void count() {
    at(kAbsent).origins = 1;
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      const Call& call = calls_[i];
      if (const auto left = left_by(call)) ++at(*left).origins;
      if (const auto found = found_by(call)) {
        at(*found).is_useful = true;
        if (call.returned) at(*found).was_held = true;
      }
      if (call.kind == CallKind::mismatch) at(call.expected).is_useful = true;
      if (call.kind == CallKind::append) {
        ++at(call.version).appends;
        at(call.version).append = i;
      }
    }
    for (const Extension& each : extensions_) {
      if (at(each.suffix).appends != 0) ++at(each.to).origins;
    }
  }

  void trace_back(const Extension& extension) {
    Number& suffix = at(extension.suffix);
    const Number& to = at(extension.to);
    if (suffix.appends == 0 || !to.is_useful) return;
    suffix.is_useful_suffix = true;
    at(extension.from).is_useful = true;
    if (!to.was_held || to.origins != 1) return;
    at(extension.from).was_held = true;
    // If another value needs this call too, it is left without an origin, which is a violation.
    Call& call = calls_[suffix.append];
    if (suffix.appends != 1 || call.kind != CallKind::append) return;
    call.kind = CallKind::exchange;
    call.expected = extension.from;
    call.version = extension.to;
  }

  Extensions extensions_;
  std::vector<Call> calls_;
  std::vector<Number> numbers_;
  std::uint64_t unread_ = 0;  // a version that no call looks for
};

}  // namespace
}  // namespace appends

// Sorted texts are the paths of a trie, so each distinct prefix is examined once.
std::vector<Extension> extensions_of(const NumberedTexts& versions, const NumberedTexts& suffixes) {
  TreeSet<std::uint64_t> lengths;
  for (const auto& [suffix, number] : suffixes) lengths.insert(suffix.size());
  std::vector<Extension> out;
  std::uint64_t next = versions.size();
  std::vector<std::uint64_t> path;  // the versions of the current text's prefixes, by length
  std::string_view previous;
  for (const auto& [text, version] : versions) {
    std::size_t shared = 0;
    while (shared < std::min(text.size(), previous.size()) && text[shared] == previous[shared]) {
      ++shared;
    }
    path.resize(shared + 1, appends::kNoVersion);
    path.resize(text.size() + 1, appends::kNoVersion);
    path.back() = version;
    for (std::size_t end = shared + 1; end <= text.size(); ++end) {
      for (const std::uint64_t length : lengths) {
        if (length > end) break;
        const std::size_t start = end - static_cast<std::size_t>(length);
        if (path[start] == appends::kNoVersion) continue;
        const auto suffix = suffixes.find(text.substr(start, end - start));
        if (suffix == suffixes.end()) continue;
        if (path[end] == appends::kNoVersion) path[end] = next++;
        out.push_back({.from = path[start], .suffix = suffix->second, .to = path[end]});
      }
    }
    previous = text;
  }
  return out;
}

Ancestry::Ancestry(std::uint64_t version, Extensions extensions) : versions_{version} {
  for (auto each = extensions.rbegin(); each != extensions.rend(); ++each) {
    if (!versions_.contains(each->to)) continue;
    versions_.insert(each->from);
    suffixes_.insert(each->suffix);
  }
}

SimplifiedCalls simplify(std::span<const Call> calls, Extensions extensions) {
  return appends::Simplifier(calls, extensions).run();
}

}  // namespace rejoin::sim
