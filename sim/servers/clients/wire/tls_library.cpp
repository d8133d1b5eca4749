#include "sim/servers/clients/wire/tls_library.hpp"

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/params.h>
#include <openssl/provider.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>

#include <limits>

#include "model/check.hpp"
#include "model/random.hpp"
#include "sim/os/library_clock.hpp"

namespace rejoin::sim::wire {

// A provider with one algorithm, as described in provider-rand(7).
namespace tls_random {
namespace {

constexpr const char* kName = "rejoin";
constexpr unsigned kStrengthBits = 256;

constinit thread_local TlsInputs* current = nullptr;

// Generators have no state of their own, but OpenSSL takes a null pointer for a failure.
void* make(void* /*provider*/, void* /*parent*/, const OSSL_DISPATCH* /*parent_calls*/) {
  static char nothing = 0;
  return &nothing;
}
void destroy(void* /*generator*/) {}
int succeed(void* /*generator*/) {
  return 1;
}
int instantiate(void* /*generator*/, unsigned /*strength*/, int /*resists_prediction*/,
                const unsigned char* /*extra*/, std::size_t /*extra_size*/,
                const OSSL_PARAM* /*params*/) {
  return 1;
}

int generate(void* /*generator*/, unsigned char* out, std::size_t size, unsigned /*strength*/,
             int /*resists_prediction*/, const unsigned char* /*extra*/,
             std::size_t /*extra_size*/) {
  CHECK_THAT(current != nullptr);
  DrawKey key{current->seed, Domain::process, current->message, current->draws++};
  for (; key.attempt < size; ++key.attempt)
    out[key.attempt] = static_cast<unsigned char>(draw(key));
  return 1;
}

int describe(void* /*generator*/, OSSL_PARAM* params) {
  const auto set = [params](const char* name, int value) {
    OSSL_PARAM* const param = OSSL_PARAM_locate(params, name);
    return param == nullptr || OSSL_PARAM_set_int(param, value) == 1;
  };
  return static_cast<int>(set(OSSL_RAND_PARAM_STATE, EVP_RAND_STATE_READY) &&
                          set(OSSL_RAND_PARAM_STRENGTH, kStrengthBits) &&
                          set(OSSL_RAND_PARAM_MAX_REQUEST, std::numeric_limits<int>::max()));
}

template <class Function>
OSSL_DISPATCH entry(int id, Function* function) {
  return {id, reinterpret_cast<void (*)()>(function)};
}

const OSSL_ALGORITHM* algorithms(void* /*provider*/, int operation, int* is_uncached) {
  static const OSSL_DISPATCH functions[] = {entry(OSSL_FUNC_RAND_NEWCTX, make),
                                            entry(OSSL_FUNC_RAND_FREECTX, destroy),
                                            entry(OSSL_FUNC_RAND_INSTANTIATE, instantiate),
                                            entry(OSSL_FUNC_RAND_UNINSTANTIATE, succeed),
                                            entry(OSSL_FUNC_RAND_ENABLE_LOCKING, succeed),
                                            entry(OSSL_FUNC_RAND_GENERATE, generate),
                                            entry(OSSL_FUNC_RAND_GET_CTX_PARAMS, describe),
                                            {}};
  static const OSSL_ALGORITHM all[] = {{kName, "provider=rejoin", functions, nullptr}, {}};
  *is_uncached = 0;
  return operation == OSSL_OP_RAND ? all : nullptr;
}

int start(const OSSL_CORE_HANDLE* /*core*/, const OSSL_DISPATCH* /*in*/, const OSSL_DISPATCH** out,
          void** /*provider*/) {
  static const OSSL_DISPATCH functions[] = {entry(OSSL_FUNC_PROVIDER_QUERY_OPERATION, algorithms),
                                            {}};
  *out = functions;
  return 1;
}

OSSL_LIB_CTX* make_library() {
  // Without the handler at exit, a static object may still free a context.
  CHECK_THAT(OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr) == 1);
  OSSL_LIB_CTX* const library = OSSL_LIB_CTX_new();
  CHECK_THAT(library != nullptr && OSSL_PROVIDER_add_builtin(library, kName, start) == 1 &&
             OSSL_PROVIDER_load(library, kName) != nullptr &&
             OSSL_PROVIDER_load(library, "default") != nullptr &&
             RAND_set_seed_source_type(library, kName, nullptr) == 1 &&
             RAND_set_DRBG_type(library, kName, nullptr, nullptr, nullptr) == 1);
  return library;
}

}  // namespace
}  // namespace tls_random

OSSL_LIB_CTX* tls_library() {
  static OSSL_LIB_CTX* const library = tls_random::make_library();
  return library;
}

TlsCall::TlsCall(TlsInputs& inputs) {
  CHECK_THAT(tls_random::current == nullptr);
  tls_random::current = &inputs;
  library_unix_seconds = inputs.unix_seconds;
  CHECK_THAT(tls_library() != nullptr);  // before another function initializes OpenSSL differently
  if (ERR_peek_error() != 0) ERR_clear_error();
}

TlsCall::~TlsCall() {
  if (ERR_peek_error() != 0) ERR_clear_error();
  library_unix_seconds.reset();
  tls_random::current = nullptr;
}

}  // namespace rejoin::sim::wire
