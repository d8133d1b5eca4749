// `reads: final`, a parameter of judges that ask what must have arrived everywhere: what is merely
// on its way may be missing from reads of any other step.
#pragma once

#include <string>

#include "model/history.hpp"
#include "model/params.hpp"

namespace rejoin::sim {

class JudgedReads {
 public:
  explicit JudgedReads(const Params& params) : label_(params.get<std::string>("reads")) {}
  [[nodiscard]] bool show_all(const Operation& read) const {
    return label_ == kAll || read.label == label_;
  }

  [[nodiscard]] static ParamSpec param() {
    return {.name = "reads",
            .type = ParamType::text,
            .unit = {},
            .fallback = kAll,
            .help = "the step whose reads must show all updates, if updates take time to propagate",
            .choices = {}};
  }

 private:
  static constexpr std::string_view kAll = "all";
  std::string label_;
};

}  // namespace rejoin::sim
