// The playground's side of the simulator: a question of the page in, an answer out, both in JSON
// as reports/page/src/play/protocol.ts has them.
//
// Invariants:
// 1. An answer depends on its question alone: nothing is kept from one to the next.
// 2. A run is the one that `rejoin run` makes of the command in its answer, and complaints are
//    those of `rejoin validate`.
//
// Not here: when a run is stopped. The page ends the thread that it runs on.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace rejoin::play {

// Told what is known before the answer, in JSON: the controls, and how far the work has come.
using Tell = std::function<void(const std::string& news)>;

// What people have typed may be anything; the question around it is the page's, and a wrong one
// ends the process.
[[nodiscard]] std::string answer(std::string_view question, const Tell& tell);

}  // namespace rejoin::play
