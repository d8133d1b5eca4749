#include "sim/servers/clients/wire/tls.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "sim/servers/clients/wire/tls_library.hpp"

namespace rejoin::sim::wire {

namespace tls_detail {
namespace {

template <class T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

Owned<BIO> reader_of(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free_all};
}

// Takes all that a memory BIO holds.
std::string drain(BIO* bio) {
  std::string out(BIO_ctrl_pending(bio), '\0');
  std::size_t size = 0;
  if (!out.empty()) CHECK_THAT(BIO_read_ex(bio, out.data(), out.size(), &size) == 1);
  return out;
}

std::string reason_of(unsigned long error) {
  const char* const reason = ERR_reason_error_string(error);
  return reason != nullptr ? reason : "unknown error";
}

// OpenSSL's own callback would ask on the terminal.
int no_password(char* /*out*/, int /*size*/, int /*writes*/, void* was_asked) {
  *static_cast<bool*>(was_asked) = true;
  return -1;
}

// Empty if any of them is damaged.
std::vector<Owned<X509>> certificates_in(const std::string& pem) {
  bool is_encrypted = false;
  STACK_OF(X509_INFO)* const all = PEM_X509_INFO_read_bio_ex(
      reader_of(pem).get(), nullptr, no_password, &is_encrypted, tls_library(), nullptr);
  std::vector<Owned<X509>> out;
  for (int i = 0; i < sk_X509_INFO_num(all); ++i) {
    X509*& certificate = sk_X509_INFO_value(all, i)->x509;
    if (certificate != nullptr) out.emplace_back(std::exchange(certificate, nullptr), X509_free);
  }
  sk_X509_INFO_pop_free(all, X509_INFO_free);
  return out;
}

// If other code has loaded openssl.cnf, OpenSSL applies it to every new context. This overrides it.
void set_algorithms(SSL_CTX* context) {
  constexpr const char* kSignatures =
      "ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512:ed25519:ed448:rsa_pss_rsae_sha256:"
      "rsa_pss_rsae_sha384:rsa_pss_rsae_sha512:rsa_pss_pss_sha256:rsa_pss_pss_sha384:"
      "rsa_pss_pss_sha512:RSA+SHA256:RSA+SHA384:RSA+SHA512";
  SSL_CTX_clear_options(context, ~std::uint64_t{0});
  SSL_CTX_set_options(context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET |
                                   SSL_OP_ENABLE_MIDDLEBOX_COMPAT | SSL_OP_LEGACY_SERVER_CONNECT);
  SSL_CTX_set_security_level(context, 0);  // Test certificates may have short keys.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);  // It would depend on the real date.
  CHECK_THAT(SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) == 1 &&
             SSL_CTX_set_max_proto_version(context, TLS1_3_VERSION) == 1 &&
             SSL_CTX_set_cipher_list(context, OSSL_default_cipher_list()) == 1 &&
             SSL_CTX_set_ciphersuites(context, OSSL_default_ciphersuites()) == 1 &&
             SSL_CTX_set1_groups_list(context, "X25519:P-256:P-384:P-521:X448") == 1 &&
             SSL_CTX_set1_sigalgs_list(context, kSignatures) == 1 &&
             SSL_CTX_set1_client_sigalgs_list(context, kSignatures) == 1 &&
             SSL_CTX_set_block_padding(context, 0) == 1);
}

// Returns the error, or nothing.
std::string set_identity(SSL_CTX* context, const TlsCredentials& credentials) {
  if (credentials.certificate.empty() && credentials.key.empty()) return {};
  const std::vector<Owned<X509>> chain = certificates_in(credentials.certificate);
  if (chain.empty()) return "`cert` is not a certificate in PEM format.";
  bool is_encrypted = false;
  const Owned<EVP_PKEY> key(
      PEM_read_bio_PrivateKey_ex(reader_of(credentials.key).get(), nullptr, no_password,
                                 &is_encrypted, tls_library(), nullptr),
      EVP_PKEY_free);
  if (is_encrypted) return "`key` is encrypted. Decrypt it with `openssl pkey`.";
  if (!key) return "`key` is not a private key in PEM format.";
  if (X509_check_private_key(chain[0].get(), key.get()) != 1)
    return "`key` does not belong to the first certificate of `cert`.";
  if (SSL_CTX_use_cert_and_key(context, chain[0].get(), key.get(), nullptr, 1) != 1)
    return fmt::format("`cert` cannot be used for TLS: {}.", reason_of(ERR_peek_last_error()));
  for (std::size_t i = 1; i < chain.size(); ++i)
    CHECK_THAT(SSL_CTX_add1_chain_cert(context, chain[i].get()) == 1);
  return {};
}

std::string text_of(const ASN1_TIME* time) {
  std::tm parts{};
  if (time == nullptr || ASN1_TIME_to_tm(time, &parts) != 1) return "an invalid date";
  std::array<char, 32> out{};
  return {out.data(), std::strftime(out.data(), out.size(), "%FT%TZ", &parts)};
}

std::string text_of(const X509_NAME* name) {
  const Owned<BIO> out(BIO_new(BIO_s_mem()), BIO_free_all);
  X509_NAME_print_ex(out.get(), name, 0, XN_FLAG_RFC2253);
  return drain(out.get());
}

std::string names_in(const X509* certificate) {
  const Owned<GENERAL_NAMES> names(static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
                                       certificate, NID_subject_alt_name, nullptr, nullptr)),
                                   GENERAL_NAMES_free);
  std::vector<std::string> out;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const Owned<BIO> bio(BIO_new(BIO_s_mem()), BIO_free_all);
    GENERAL_NAME_print(bio.get(), sk_GENERAL_NAME_value(names.get(), i));
    const std::string text = drain(bio.get());  // such as `DNS:node-1`
    out.push_back(text.substr(text.find(':') + 1));
  }
  if (out.empty()) return text_of(X509_get_subject_name(certificate));
  return fmt::format("{}", fmt::join(out, ", "));
}

bool is_address(const std::string& name) {
  return Owned<ASN1_OCTET_STRING>(a2i_IPADDRESS(name.c_str()), ASN1_OCTET_STRING_free) != nullptr;
}

bool has_name(X509* certificate, const std::string& name) {
  return (is_address(name)
              ? X509_check_ip_asc(certificate, name.c_str(), 0)
              : X509_check_host(certificate, name.data(), name.size(), 0, nullptr)) == 1;
}

std::string why_unverified(X509_STORE_CTX* check, std::int64_t unix_seconds) {
  const int error = X509_STORE_CTX_get_error(check);
  const X509* certificate = X509_STORE_CTX_get_current_cert(check);
  if (certificate == nullptr) certificate = X509_STORE_CTX_get0_cert(check);
  const std::string subject =
      X509_STORE_CTX_get_error_depth(check) == 0
          ? "the server's certificate"
          : "the CA certificate " + text_of(X509_get_subject_name(certificate));
  switch (error) {
    case X509_V_ERR_CERT_NOT_YET_VALID:
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return fmt::format(
          "{} {} (it is valid from {} until {}, and the simulated date is {})", subject,
          error == X509_V_ERR_CERT_HAS_EXPIRED ? "has expired" : "is not yet valid",
          text_of(X509_get0_notBefore(certificate)), text_of(X509_get0_notAfter(certificate)),
          text_of(Owned<ASN1_TIME>(ASN1_TIME_set(nullptr, unix_seconds), ASN1_TIME_free).get()));
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:  // another CA of the same name
      return fmt::format("the server's certificate is signed by an unknown CA ({})",
                         text_of(X509_get_issuer_name(certificate)));
    default:
      return fmt::format("{} is invalid ({})", subject, X509_verify_cert_error_string(error));
  }
}

// RFC 8446, 6.2: the alerts with which a server may answer the client's certificate, or its lack.
constexpr std::array kCertificateAlerts = {
    SSL_AD_HANDSHAKE_FAILURE,   SSL_AD_BAD_CERTIFICATE,     SSL_AD_UNSUPPORTED_CERTIFICATE,
    SSL_AD_CERTIFICATE_REVOKED, SSL_AD_CERTIFICATE_EXPIRED, SSL_AD_CERTIFICATE_UNKNOWN,
    SSL_AD_UNKNOWN_CA,          SSL_AD_ACCESS_DENIED,       SSL_AD_DECRYPT_ERROR,
    SSL_AD_CERTIFICATE_REQUIRED};

}  // namespace
}  // namespace tls_detail

struct TlsContext::State {
  tls_detail::Owned<SSL_CTX> context{nullptr, SSL_CTX_free};
};

TlsContext::TlsContext(std::unique_ptr<State> state) : state_(std::move(state)) {}
TlsContext::~TlsContext() = default;

std::string TlsContext::library_version() {
  return fmt::format("OpenSSL {}", OpenSSL_version(OPENSSL_VERSION_STRING));
}

struct TlsSession::Impl {
  static Impl& of(const SSL* ssl) { return *static_cast<Impl*>(SSL_get_app_data(ssl)); }

  static void on_progress(const SSL* ssl, int where, int alert) {
    Impl& self = of(ssl);
    if ((where & SSL_CB_LOOP) != 0) {
      ++self.inputs.message;
      self.inputs.draws = 0;
      if (SSL_get_state(ssl) == TLS_ST_CR_CERT_REQ) self.is_certificate_requested = true;
    } else if (where == SSL_CB_READ_ALERT && (alert >> 8) == SSL3_AL_FATAL) {
      self.on_fatal_alert(alert & 0xff);
    }
  }

  static int verify(X509_STORE_CTX* check, void* /*unused*/) {
    Impl& self = of(
        static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx())));
    if (SSL_get_verify_mode(self.ssl.get()) == SSL_VERIFY_NONE) return 1;
    X509_STORE_CTX_set_time(check, 0, self.inputs.unix_seconds);
    X509_STORE_CTX_set_flags(check, X509_V_FLAG_PARTIAL_CHAIN);
    if (X509_verify_cert(check) != 1) {
      self.fail(tls_detail::why_unverified(check, self.inputs.unix_seconds));
      return 0;
    }
    X509* const certificate = X509_STORE_CTX_get0_cert(check);
    for (const std::string& name : self.names) {
      if (tls_detail::has_name(certificate, name)) return 1;
    }
    X509_STORE_CTX_set_error(check, X509_V_ERR_HOSTNAME_MISMATCH);
    self.fail(fmt::format("the server's certificate is for {}, not for {}",
                          tls_detail::names_in(certificate), fmt::join(self.names, " or ")));
    return 0;
  }

  void on_fatal_alert(int alert) {
    const std::string text =
        alert == SSL_AD_CERTIFICATE_REQUIRED  // OpenSSL 3.0 has no text for it.
            ? "certificate required"
            : SSL_alert_desc_string_long(alert);
    if (is_certificate_requested && !has_read &&
        algo::count(tls_detail::kCertificateAlerts, alert) != 0) {
      may_have_delivered = false;
      fail(SSL_get_certificate(ssl.get()) == nullptr
               ? "the server demands a client certificate"
               : fmt::format("the server rejects the client's certificate ({})", text));
    } else if (alert == SSL_AD_NO_APPLICATION_PROTOCOL) {
      fail(fmt::format("the server does not offer the protocol {}", alpn));
    } else {
      fail(fmt::format("the server sent the TLS alert \"{}\"", text));
    }
  }

  // The first reason is the most precise one.
  void fail(std::string why) {
    if (std::exchange(state, State::failed) != State::failed) failure = std::move(why);
  }

  // Follows a call of OpenSSL that returned `result` and made no progress.
  void on_stop(int result) {
    const int error = SSL_get_error(ssl.get(), result);
    if (error == SSL_ERROR_WANT_READ || state == State::failed) return;
    if (error != SSL_ERROR_ZERO_RETURN) {
      fail(fmt::format("TLS failed ({})", tls_detail::reason_of(ERR_peek_error())));
    } else if (state == State::handshaking) {
      fail("the server closed the connection during the TLS handshake");
    } else {
      state = State::closed;
    }
  }

  void advance() {
    if (state == State::handshaking) {
      if (const int result = SSL_do_handshake(ssl.get()); result != 1) return on_stop(result);
      state = State::open;
      may_have_delivered = true;
    }
    if (state != State::open || unsent.empty()) return;
    std::size_t size = 0;
    if (SSL_write_ex(ssl.get(), unsent.data(), unsent.size(), &size) != 1) return on_stop(0);
    unsent.clear();
  }

  std::shared_ptr<const TlsContext> context;
  std::vector<std::string> names;
  std::string alpn;
  TlsInputs inputs;
  tls_detail::Owned<SSL> ssl{nullptr, SSL_free};
  State state = State::handshaking;
  std::string failure{};
  std::string unsent{};
  bool has_received = false;  // any bytes
  bool has_read = false;      // application data
  bool is_certificate_requested = false;
  bool may_have_delivered = false;
};

tl::expected<std::shared_ptr<const TlsContext>, std::string> TlsContext::make(
    const TlsCredentials& credentials) {
  TlsInputs inputs;
  const TlsCall call(inputs);
  auto state = std::make_unique<State>();
  state->context.reset(SSL_CTX_new_ex(tls_library(), nullptr, TLS_client_method()));
  SSL_CTX* const context = state->context.get();
  CHECK_THAT(context != nullptr);
  tls_detail::set_algorithms(context);
  SSL_CTX_set_verify(context, credentials.verifies ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nullptr);
  SSL_CTX_set_cert_verify_callback(context, TlsSession::Impl::verify, nullptr);
  SSL_CTX_set_info_callback(context, TlsSession::Impl::on_progress);
  if (credentials.verifies) {
    const auto authorities = tls_detail::certificates_in(credentials.ca);
    if (authorities.empty()) return tl::make_unexpected("`ca` is not a certificate in PEM format.");
    for (const auto& each : authorities)
      CHECK_THAT(X509_STORE_add_cert(SSL_CTX_get_cert_store(context), each.get()) == 1);
  }
  if (std::string error = tls_detail::set_identity(context, credentials); !error.empty())
    return tl::make_unexpected(std::move(error));
  return std::make_shared<const TlsContext>(std::move(state));
}

TlsSession::TlsSession(std::shared_ptr<const TlsContext> context, const Options& options)
    : impl_(new Impl{std::move(context),
                     options.names,
                     options.alpn,
                     {.unix_seconds = options.unix_seconds, .seed = options.seed}}) {
  const TlsCall call(impl_->inputs);
  impl_->ssl.reset(SSL_new(impl_->context->state_->context.get()));
  SSL* const ssl = impl_->ssl.get();
  CHECK_THAT(ssl != nullptr);
  SSL_set_app_data(ssl, impl_.get());
  SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_mode(ssl, SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_set_connect_state(ssl);
  if (!options.names.empty() && !tls_detail::is_address(options.names[0]) &&
      SSL_set_tlsext_host_name(ssl, options.names[0].c_str()) != 1)
    impl_->fail(fmt::format("\"{}\" is not a valid server name", options.names[0]));
  if (!options.alpn.empty()) {
    const std::string list = static_cast<char>(options.alpn.size()) + options.alpn;
    CHECK_THAT(SSL_set_alpn_protos(ssl, reinterpret_cast<const unsigned char*>(list.data()),
                                   static_cast<unsigned>(list.size())) == 0);
  }
  impl_->advance();
}

TlsSession::~TlsSession() = default;

void TlsSession::write(std::string_view plain) {
  impl_->unsent += plain;
  if (impl_->state != State::open) return;
  const TlsCall call(impl_->inputs);
  impl_->advance();
}

std::string TlsSession::receive(std::string_view bytes) {
  Impl& self = *impl_;
  if (bytes.empty() || self.state == State::closed || self.state == State::failed) return {};
  if (!std::exchange(self.has_received, true) && bytes[0] != SSL3_RT_HANDSHAKE &&
      bytes[0] != SSL3_RT_ALERT) {
    self.fail("the server does not speak TLS");
    return {};
  }
  const TlsCall call(self.inputs);
  std::size_t size = 0;
  CHECK_THAT(BIO_write_ex(SSL_get_rbio(self.ssl.get()), bytes.data(), bytes.size(), &size) == 1);
  self.advance();
  std::string out;
  std::array<char, SSL3_RT_MAX_PLAIN_LENGTH> record;  // NOLINT(*-member-init): OpenSSL fills it.
  while (self.state == State::open) {
    if (SSL_read_ex(self.ssl.get(), record.data(), record.size(), &size) != 1) {
      self.on_stop(0);
      break;
    }
    self.has_read = true;
    out.append(record.data(), size);
  }
  self.advance();  // A renegotiation may have delayed a write.
  return out;
}

void TlsSession::close() {
  if (impl_->state != State::open && impl_->state != State::closed) return;
  const TlsCall call(impl_->inputs);
  SSL_shutdown(impl_->ssl.get());
}

std::string TlsSession::take_output() {
  return tls_detail::drain(SSL_get_wbio(impl_->ssl.get()));
}

TlsSession::State TlsSession::state() const {
  return impl_->state;
}

const std::string& TlsSession::failure() const {
  return impl_->failure;
}

bool TlsSession::may_have_delivered() const {
  return impl_->may_have_delivered;
}

}  // namespace rejoin::sim::wire
