// Gives the watch for gained keys its view of the messages.
#include "sim/hosting/inspect/gain_watch.hpp"
#include "sim/hosting/trace/value_finder.hpp"

namespace rejoin::sim::value_spotter {
namespace {

class ByteSpotter final : public ValueSpotter {
 public:
  void add(const Operation& operation) override { finder_.add(operation); }

  std::vector<RequestId> writes_in(std::string_view message) override {
    std::vector<RequestId> out;
    for (const ValueMatch& match :
         finder_.find(message, ValueFinder::Medium::network, ValueFinder::Ending::closed))
      out.push_back(match.write);
    return out;
  }

 private:
  ValueFinder finder_;
};

[[maybe_unused]] const bool kRegistered = register_value_spotter(
    []() -> std::unique_ptr<ValueSpotter> { return std::make_unique<ByteSpotter>(); });

}  // namespace
}  // namespace rejoin::sim::value_spotter
