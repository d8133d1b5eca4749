// The properties that a fault declares, so that other code never has to know it by name.
#pragma once

#include <string_view>

namespace rejoin {

class Params;

struct FaultTraits {
  // It only stops, starts or disconnects nodes. A disk keeps all that it has synced, or nothing.
  bool is_outage = false;
  bool is_harmless = false;     // it cannot make a node look unhealthy
  bool ended_by_heal = false;   // it cuts links
  bool heals = false;           // it ends all faults that cut links
  bool ended_by_start = false;  // its targets are down until something starts them
  bool starts = false;          // it starts its targets
  bool stops_later = false;     // it crashes its targets when some event occurs
  bool fails_io = false;        // disk operations may fail or go wrong, which can halt a node
  bool fills_disk = false;
  bool misreports_disk = false;  // a disk may not return what it has synced
  bool rolls_back = false;       // an operator gives up acknowledged state
  bool founds_cluster = false;
  bool adds_member = false;
  bool removes_member = false;
  bool changes_address = false;
  bool is_rolling = false;  // it goes from one target to the next
  // The parameter with a command that it runs. Its step lasts until the command has done its work.
  std::string_view command{};
  // Corrects the traits that depend on parameters. May be null.
  void (*refine)(const Params& params, FaultTraits& traits) = nullptr;
  bool isolates = false;  // no other node can both reach its targets and hear from them
  bool delays_io = false;
  bool orders_repair = false;  // it needs a mechanism that compares replicas
  bool promotes = false;       // it appoints a primary, which may lack acknowledged writes
  bool drains = false;         // the member that it removes first hands over its data
  bool reconfigures = false;   // it may start its targets with settings that do not fit
  bool is_cure = false;        // it is no suspect for a failure, so reruns keep it
  bool only_notifies = false;  // its targets keep running, so nothing stays in force

  [[nodiscard]] FaultTraits with(const Params& params) const {
    FaultTraits out = *this;
    if (refine != nullptr) refine(params, out);
    return out;
  }
};

}  // namespace rejoin
