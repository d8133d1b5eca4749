// The virtual time that a clock read takes with `clock-noise`. It is C, because the vDSO shares it.
//
// Computing takes no virtual time, so a program that times its work measures only its reads. Two
// kinds of loop would then enlarge their work without end:
// 1. One doubles it until a single attempt takes some microseconds (.NET's ProcessorIdCache). So a
//    few reads take long, as if an interrupt had come in between. They come at a fixed period and
//    not by chance, because each miss doubles the real time of the loop.
// 2. One multiplies it by the share of its target that is still missing (.NET's
//    YieldProcessorNormalization). So reads in a row cost almost as much as system calls.
#pragma once

// `reads` counts those since the thread's last system call, and `state` is seeded. The first two
// take 20 to 83 ns, and later ones 0.7 to 1 us. Two in every 11 take 2 to 3 us instead, or 10 to
// 11 us from the 16th on.
static inline long noisy_read_cost(volatile unsigned long* state, volatile unsigned* phase,
                                   unsigned reads) {
  // The period is prime, and the long reads are adjacent, so that every place in a short loop of
  // reads gets one soon.
  enum { kPeriod = 11, kLongReads = 2, kShortStreak = 2, kLongStreak = 16 };
  // The generator of Knuth's MMIX.
  const unsigned long next = *state * 6364136223846793005UL + 1442695040888963407UL;
  const unsigned place = (*phase + 1) % kPeriod;
  *state = next;
  *phase = place;
  if (place < kLongReads) return (reads < kLongStreak ? 2048 : 10240) + (long)(next >> 54U);
  return reads <= kShortStreak ? 20 + (long)(next >> 58U) : 736 + (long)(next >> 56U);
}
