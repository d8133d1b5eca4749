// The page behind the vDSO, as its code sees it. ClockPage (clock_page.hpp) has the same layout.
#pragma once

struct clock_page {
  long now;
  long wall_offset;
  unsigned reads;
  unsigned reads_max;
  long read_cost;
  unsigned long noise;
  unsigned noise_phase;
};
extern volatile struct clock_page clock_page __attribute__((visibility("hidden")));
