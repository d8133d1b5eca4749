#include "sim/os/programs/activity.hpp"

#include "model/check.hpp"

namespace rejoin::sim {

namespace {

constinit thread_local ActivityObserver* activity_observer = nullptr;

}  // namespace

ActivityObserver::ActivityObserver() {
  CHECK_THAT(activity_observer == nullptr);
  activity_observer = this;
}

ActivityObserver::~ActivityObserver() {
  activity_observer = nullptr;
}

void ActivityObserver::report(const ActivitySample& sample) {
  if (activity_observer != nullptr) activity_observer->on_sample(sample);
}

}  // namespace rejoin::sim
