// `functions` of the system `program`: a request for each function of a model, or `txn` for whole
// transactions.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/history/workload.hpp"
#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

class FunctionForms {
 public:
  // The error is a sentence.
  [[nodiscard]] static tl::expected<FunctionForms, std::string> parse(
      const TreeMap<std::string, RequestSpec>& functions, const FormOptions& options);
  // Uses the request of plain operations for a function that has none, unless there is `txn`.
  void add_fallback(const std::string& function, std::shared_ptr<const RequestForm> form);

  [[nodiscard]] std::vector<const RequestForm*> forms() const;
  // Why they cannot serve the model, as a sentence. Empty: they can. A client program serves the
  // operations that lack a template.
  [[nodiscard]] std::string problem(const history::Workload& workload, const Params& params,
                                    bool has_client) const;

  // The requests for a transaction, as RequestForm::begin takes them. Empty: a template is
  // missing. They point into this object. Throws InputError if a template does not fit.
  [[nodiscard]] std::vector<Invocation> invocations_of(const SystemRequest& request);
  // The value of the answer, if those have succeeded with these outputs.
  [[nodiscard]] static std::string answer_for(const std::vector<Invocation>& invocations,
                                              const std::vector<history::Datum>& outputs);

 private:
  struct Entry {
    std::shared_ptr<const RequestForm> form{};
    bool is_fallback = false;  // The `output` of a change is then only its acknowledgement.

    [[nodiscard]] bool has_output() const { return form->rules.output && !is_fallback; }
    // A sentence if the template does not fit such micro-operations.
    [[nodiscard]] std::string misfit(const history::Workload& workload,
                                     const history::MicroOp& example) const;
  };

  [[nodiscard]] const Entry* find(std::string_view function) const;
  // Whether each has a template, and these can be sent as one atomic request.
  [[nodiscard]] bool can_send(const std::vector<history::MicroOp>& micro_ops, bool together) const;

  TreeMap<std::string, Entry> entries_;   // by normal_name
  TreeMap<std::string, bool> has_texts_;  // by model, on first use
};

}  // namespace rejoin::sim::real
