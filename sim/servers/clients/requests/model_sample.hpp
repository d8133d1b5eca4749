// The shape of a model's operations, found by running its generator. Templates are checked against
// it, so that a new model needs no change here.
#pragma once

#include <vector>

#include "model/params.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::real {

struct ModelSample {
  // The first micro-operation of each function, final ones included.
  std::vector<history::MicroOp> examples{};
  bool has_transactions = false;  // of several micro-operations
  bool has_texts = false;         // as inputs

  // The workload's `params_problem` must accept the parameters.
  [[nodiscard]] static ModelSample of(const history::Workload& workload, const Params& params);
};

}  // namespace rejoin::sim::real
