#include "sim/servers/clients/wire/tls.hpp"

#include <doctest/doctest.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <array>
#include <thread>

namespace rejoin::sim::wire::tls_test {
namespace {

constexpr std::int64_t kFrom = 978'307'200;  // 2001-01-01, so that the real date would fail
constexpr std::int64_t kDay = 86'400;

std::string all_of(BIO* bio) {
  std::string out(BIO_ctrl_pending(bio), '\0');
  BIO_read(bio, out.data(), static_cast<int>(out.size()));
  return out;
}

// A key and its certificate, which is self-signed unless it has an issuer.
struct Identity {
  explicit Identity(const std::string& name, const Identity* issuer = nullptr,
                    EVP_PKEY* own_key = EVP_EC_gen("P-256"), bool is_ca = false)
      : key(own_key, EVP_PKEY_free) {
    if (issuer == nullptr) issuer = this;
    X509* const x = certificate.get();
    X509_set_version(x, X509_VERSION_3);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC,
                               reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
    X509_set_issuer_name(x, X509_get_subject_name(issuer->certificate.get()));
    ASN1_TIME_set(X509_getm_notBefore(x), kFrom);
    ASN1_TIME_set(X509_getm_notAfter(x), kFrom + 2 * kDay);
    X509_set_pubkey(x, key.get());
    X509_EXTENSION* const extension =
        is_ca ? X509V3_EXT_nconf(nullptr, nullptr, "basicConstraints", "CA:TRUE")
              : X509V3_EXT_nconf(nullptr, nullptr, "subjectAltName",
                                 ("DNS:" + name + ",IP:10.0.0.1").c_str());
    X509_add_ext(x, extension, -1);
    X509_EXTENSION_free(extension);
    X509_sign(x, issuer->key.get(), EVP_sha256());
    const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()), BIO_free);
    PEM_write_bio_X509(out.get(), x);
    pem = all_of(out.get());
    PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    key_pem = all_of(out.get());
  }
  std::shared_ptr<EVP_PKEY> key;
  std::shared_ptr<X509> certificate{X509_new(), X509_free};
  std::string pem;
  std::string key_pem;
};

struct World {
  explicit World(int version = TLS1_3_VERSION) {
    SSL_CTX_set_max_proto_version(server.get(), version);
    SSL_CTX_set_security_level(server.get(), 0);
    serve_as(node);
  }
  void serve_as(const Identity& identity) const {
    SSL_CTX_use_cert_and_key(server.get(), identity.certificate.get(), identity.key.get(), nullptr,
                             1);
  }
  void demand_certificates() const {
    SSL_CTX_set_verify(server.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    X509_STORE_add_cert(SSL_CTX_get_cert_store(server.get()), ca.certificate.get());
    X509_VERIFY_PARAM_set_time(SSL_CTX_get0_param(server.get()), kFrom + kDay);
  }

  // Talks to a server that echoes the request and closes. Returns the reply, or the failure.
  std::string talk(const std::string& request = "ping") {
    const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(server.get()), SSL_free);
    SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_accept_state(ssl.get());
    TlsSession session(TlsContext::make(credentials).value(), options);
    session.write(request);
    sent = received = "";
    std::string read;
    std::string reply;
    for (std::string out; !(out = session.take_output()).empty(); sent += out) {
      BIO_write(SSL_get_rbio(ssl.get()), out.data(), static_cast<int>(out.size()));
      std::array<char, 4096> piece{};
      for (std::size_t n = 0; SSL_read_ex(ssl.get(), piece.data(), piece.size(), &n) == 1;)
        read.append(piece.data(), n);
      if (read == request && SSL_write(ssl.get(), read.data(), static_cast<int>(read.size())) > 0)
        SSL_shutdown(ssl.get());
      const std::string in = all_of(SSL_get_wbio(ssl.get()));
      received += in;
      for (const char& byte : in) reply += session.receive({&byte, 1});
    }
    ERR_clear_error();
    CHECK(session.may_have_delivered() == !read.empty());
    CHECK(session.state() ==
          (read.empty() ? TlsSession::State::failed : TlsSession::State::closed));
    return reply + session.failure();
  }

  Identity ca{"ca", nullptr, EVP_EC_gen("P-256"), true};
  Identity node{"node-1", &ca};
  std::shared_ptr<SSL_CTX> server{SSL_CTX_new(TLS_server_method()), SSL_CTX_free};
  TlsCredentials credentials{.ca = ca.pem};
  TlsSession::Options options{.names = {"node-1"}, .unix_seconds = kFrom + kDay, .seed = 1};
  std::string sent;
  std::string received;
};

TEST_CASE("TLS carries several records, which may arrive byte by byte") {
  const std::string request(20'000, 'x');
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION})
    CHECK(World(version).talk(request) == request);
}

TEST_CASE("a TLS session sends the same bytes whatever came before, with every kind of key") {
  const Identity rsa("rsa", nullptr, EVP_RSA_gen(1024));
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    EVP_PKEY_up_ref(rsa.key.get());
    for (EVP_PKEY* key :
         {rsa.key.get(), EVP_EC_gen("P-256"), EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")}) {
      World world(version);
      world.demand_certificates();
      if (version == TLS1_2_VERSION) {  // Its records draw after the signature has.
        SSL_CTX_set_cipher_list(world.server.get(), "ECDHE-ECDSA-AES128-SHA");
      } else {  // The client must send a second ClientHello.
        SSL_CTX_set1_groups_list(world.server.get(), "P-256");
      }
      const Identity client("client", &world.ca, key);
      world.credentials = {world.ca.pem, client.pem, client.key_pem};
      REQUIRE(world.talk() == "ping");
      const auto context = TlsContext::make(world.credentials).value();
      const auto replay = [&] {
        TlsSession session(context, world.options);
        session.write("ping");
        CHECK(session.receive(world.received) == "ping");
        CHECK(session.take_output() == world.sent);
      };
      // RSA renews its blinding after 32 signatures, and has another for a second thread.
      for (int i = 0; i < (key == rsa.key.get() ? 34 : 2); ++i) replay();
      std::thread(replay).join();
      ++world.options.seed;
      CHECK(!world.sent.starts_with(TlsSession(context, world.options).take_output()));
    }
  }
}

TEST_CASE("the server's certificate must be valid at the simulated date") {
  World world;
  world.credentials.ca = world.node.pem;
  const std::string dates = "(it is valid from 2001-01-01T00:00:00Z until 2001-01-03T00:00:00Z, ";
  world.options.unix_seconds = kFrom - 1;
  CHECK(world.talk() == "the server's certificate is not yet valid " + dates +
                            "and the simulated date is 2000-12-31T23:59:59Z)");
  world.options.unix_seconds = kFrom + 3 * kDay;
  CHECK(world.talk().starts_with("the server's certificate has expired " + dates));
  world.credentials.ca = world.ca.pem;
  CHECK(world.talk().starts_with("the CA certificate CN=ca has expired " + dates));
}

TEST_CASE("the server's certificate needs one of the names and a known CA, unless unverified") {
  World world;
  world.options.names = {"db", "10.0.0.1"};
  CHECK(world.talk() == "ping");
  world.options.names = {"db", "10.0.0.2"};
  CHECK(world.talk() == "the server's certificate is for node-1, 10.0.0.1, not for db or 10.0.0.2");
  const Identity self_signed("db");
  world.serve_as(self_signed);
  CHECK(world.talk() == "the server's certificate is signed by an unknown CA (CN=db)");
  world.credentials.ca += self_signed.pem;
  CHECK(world.talk() == "ping");
  world.credentials = {.verifies = false};
  CHECK(world.talk() == "ping");
}

TEST_CASE("a server that demands or rejects a client certificate has read nothing") {
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    World world(version);
    world.demand_certificates();
    CHECK(world.talk() == "the server demands a client certificate");
    const Identity middle("middle", &world.ca, EVP_EC_gen("P-256"), true);
    const Identity client("client", &middle);
    world.credentials = {world.ca.pem, client.pem, client.key_pem};
    CHECK(world.talk() == "the server rejects the client's certificate (unknown CA)");
    world.credentials.certificate += middle.pem;
    CHECK(world.talk() == "ping");
  }
}

TEST_CASE("a reply in the clear fails a TLS session") {
  TlsSession session(TlsContext::make({.verifies = false}).value(), {.alpn = "h2"});
  CHECK(session.take_output().find("\2h2") != std::string::npos);
  CHECK(session.receive("HTTP/1.1 400 Bad Request\r\n").empty());
  CHECK(session.failure() == "the server does not speak TLS");
  CHECK(!session.may_have_delivered());
}

TEST_CASE("bad TLS credentials name their setting, and an encrypted key asks for no password") {
  const Identity one("one");
  const std::unique_ptr<BIO, decltype(&BIO_free)> encrypted(BIO_new(BIO_s_mem()), BIO_free);
  PEM_write_bio_PKCS8PrivateKey(encrypted.get(), one.key.get(), EVP_aes_128_cbc(), "secret", 6,
                                nullptr, nullptr);
  const std::pair<TlsCredentials, const char*> cases[] = {
      {{"text"}, "`ca` is not a certificate"},
      {{one.pem, one.key_pem, one.key_pem}, "`cert` is not a certificate"},
      {{one.pem, one.pem, ""}, "`key` is not a private key"},
      {{one.pem, one.pem, Identity("other").key_pem}, "`key` does not belong"},
      {{one.pem, one.pem, all_of(encrypted.get())}, "`key` is encrypted"}};
  for (const auto& [credentials, start] : cases) {
    const auto context = TlsContext::make(credentials);
    CHECK_MESSAGE((!context && context.error().starts_with(start)), std::string(start));
  }
}

}  // namespace
}  // namespace rejoin::sim::wire::tls_test
