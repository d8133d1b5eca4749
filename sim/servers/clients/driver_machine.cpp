#include "sim/servers/clients/driver_machine.hpp"

#include "sim/servers/clients/client_program.hpp"
#include "sim/servers/host/container/node_options.hpp"
#include "sim/servers/host/machine_settings.hpp"
#include "sim/servers/host/supervisor/supervisor.hpp"

namespace rejoin::sim::real {

namespace driver_machine {
namespace {

class DriverMachine final : public GuestNode {
 public:
  using GuestNode::GuestNode;
  ~DriverMachine() override { end_programs(); }
  DriverMachine(const DriverMachine&) = delete;
  DriverMachine& operator=(const DriverMachine&) = delete;

  [[nodiscard]] Operable* operable() override { return &supervisor_; }
  void on_exit(const GuestProcess& process, int status) override {
    if (!supervisor_.on_exit(process, status)) GuestNode::on_exit(process, status);
  }

 private:
  void launch() override {
    if (options().deployment.driver.empty()) return;
    const std::string problem = driver_.start(os(), command_of(options().deployment.driver));
    if (!problem.empty()) on_failure({"not-started", "the client program: " + problem});
  }
  void forget_programs() override {}  // clients never crash
  [[nodiscard]] bool is_ready() const override { return has_programs(); }
  void ask(const SystemRequest& request) override {
    driver_.ask(request,
                [this, request](const SystemAnswer& answer) { machine().answer(request, answer); });
  }

  ClientProgram driver_{[this](const Diagnosis& what) { on_failure(what); },
                        [this](std::string_view line) { on_line(line); }};
  // It has no named processes: it runs commands, and tells the setup when the driver runs.
  Supervisor supervisor_{
      *this, [this] { return is_ready() ? Operable::Stage::ready : Operable::Stage::starting; }};
};

}  // namespace
}  // namespace driver_machine

std::unique_ptr<Replica> make_driver_machine(Machine& machine, const SystemOptions& options,
                                             const std::vector<std::string>& commands) {
  return std::make_unique<driver_machine::DriverMachine>(machine, options_of_driver(options),
                                                         commands);
}

}  // namespace rejoin::sim::real
