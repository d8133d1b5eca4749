// An instance of OpenSSL that has no configuration, and whose random bytes follow from a seed.
// They are predictable, so it is fit only for simulated connections.
#pragma once

#include <cstdint>

struct ossl_lib_ctx_st;

namespace rejoin::sim::wire {

// Made by the first call, and never freed.
[[nodiscard]] ossl_lib_ctx_st* tls_library();

// All that OpenSSL would otherwise take from the machine.
struct TlsInputs {
  std::int64_t unix_seconds = 0;
  std::uint64_t seed = 0;
  // Each handshake message has a stream of its own. RSA renews its blinding on every 32nd use of a
  // key, so the number of draws for a signature depends on earlier sessions.
  std::uint64_t message = 0;
  std::uint64_t draws = 0;
};

// Must surround every use of tls_library() that may draw or read the clock. Calls do not nest.
// OpenSSL's error queue is empty at its start and after its end.
class TlsCall {
 public:
  explicit TlsCall(TlsInputs& inputs);
  ~TlsCall();
  TlsCall(const TlsCall&) = delete;
  TlsCall& operator=(const TlsCall&) = delete;
};

}  // namespace rejoin::sim::wire
