// Always the same delay.
#include "model/distribution.hpp"

namespace rejoin::sim::distributions::constant {
namespace {

class Constant final : public Distribution {
 public:
  explicit Constant(Duration value) : value_(value) {}
  [[nodiscard]] Duration sample(const DrawKey&) const override { return value_; }
  [[nodiscard]] std::optional<Duration> mean() const override { return value_; }

 private:
  Duration value_;
};

std::optional<ValueProblem> problem(const LatencyOptions& options) {
  return problem_of_delay("value", options.params.get<Duration>("value"), 0ns);
}

std::unique_ptr<const Distribution> make(const LatencyOptions& options) {
  return std::make_unique<Constant>(options.params.get<Duration>("value"));
}

[[maybe_unused]] const bool registered =
    Distributions::add({.name = "constant",
                        .help = "a fixed delay",
                        .params = {param_spec("value", ParamType::duration, "", "the delay")},
                        .problem = problem,
                        .make = make});

}  // namespace
}  // namespace rejoin::sim::distributions::constant
