// The code of vdso.c, compiled for the guests: one page.
#pragma once

#include <string_view>

namespace rejoin::sim::real {

[[nodiscard]] std::string_view vdso_image();
[[nodiscard]] std::string_view noisy_vdso_image();

}  // namespace rejoin::sim::real
