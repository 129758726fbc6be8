// Builds and checks a Context. Stores are read again on a timer, because Kafka reloads them only on
// request, and a certificate that was renewed without that request expires in use.
//
// TLS in the kernel would save the copies, but lies below the seam, and needs a module that
// containers often lack.
#include "tls/context.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>

#include "tls/fitness.h"
#include "tls/material.h"
#include "tls/names.h"
#include "tls/suites.h"

namespace faultline::tls {
namespace {

constexpr TracePoint reloaded{"tls.reloaded", TraceLevel::notice};
constexpr TracePoint reload_refused{"tls.reload_refused", TraceLevel::warning};

// The files in which Debian, Red Hat and Alpine keep the machine's trusted certificate authorities.
constexpr std::array machine_authorities{"/etc/ssl/certs/ca-certificates.crt",
                                         "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem"};
constexpr long peer_chain_bytes_max = 32 << 10;

Error refusal(std::string why) {
  ERR_clear_error();
  return {Errc::invalid_argument, std::move(why)};
}

/// Loads the private key and the certificate chain. The certificate that matches the key is moved
/// to the front.
Result<> set_identity(Material& material) {
  const Settings& settings = material.settings;
  if (!settings.key.is_given() || !settings.chain.is_given())
    return refusal("expected both a private key and its certificate");

  const Owned<EVP_PKEY> key = TRY(read_key(*material.library, settings.key));
  Certificates& chain = material.chain = TRY(read_certificates(*material.library, settings.chain));
  const auto own = std::ranges::find_if(
      chain, [&](const auto& each) { return X509_check_private_key(each.get(), key.get()); });
  if (own == chain.end())
    return refusal(
        fmt::format("the certificate of {} is for another key", subject_of(*chain.front())));
  std::rotate(chain.begin(), own, own + 1);
  ERR_clear_error();

  SSL_CTX* const context = material.context.get();
  bool is_set = SSL_CTX_use_certificate(context, chain.front().get()) == 1 &&
                SSL_CTX_use_PrivateKey(context, key.get()) == 1;
  for (std::size_t i = 1; i < chain.size(); ++i)
    is_set = is_set && SSL_CTX_add1_chain_cert(context, chain[i].get()) == 1;
  if (is_set) return {};
  return refusal(fmt::format("the certificate of {} cannot be used: {}", subject_of(*chain.front()),
                             take_error_reason()));
}

/// Returns the names that the certificate of `settings` must keep.
std::vector<std::string> required_hosts(const Settings& settings) {
  const bool nodes_check = settings.is_between_nodes && settings.verifies_host;
  if (settings.allows_host_change && !nodes_check) return {};
  return settings.own_hosts;
}

/// Checks that the peers which accept the current certificate will accept the new one. Only the
/// checks that the current one passes count, because a trust store may hold just the certificates
/// of the other nodes. A current certificate that has expired does not lower that standard.
Result<> check_fitness(const Material& present, const Material& next, Role role, Uses uses,
                       WallTime now) {
  if (present.chain.empty()) return {};
  if (next.chain.empty()) return refusal("the new settings have no certificate");

  const X509& after = *next.chain.front();
  const bool is_new = X509_cmp(present.chain.front().get(), &after) != 0;
  if (is_new && now < start_of(after)) return refusal("the new certificate is not valid yet");
  if (is_new && now >= expiry_of(after)) return refusal("the new certificate has expired");

  const std::vector<std::string> hosts = required_hosts(next.settings);
  const Defects known = defects_of(present, role, uses, hosts, std::nullopt);
  for (const auto& [check, why] : defects_of(next, role, uses, hosts, now)) {
    if (!known.contains(check)) return refusal(why);
  }
  return {};
}

/// Checks Kafka's rules on the subject and the hosts (KIP-226, KIP-978), which exist because ACLs
/// name the subject and clients check the hosts. They do not protect a certificate that has a
/// defect, or a node that was started with a wrong one could not be repaired.
Result<> check_names(const Material& present, const Material& next, Role role) {
  if (present.chain.empty()) return {};
  const std::vector<std::string> hosts = required_hosts(next.settings);
  if (defects_of(next, role, Uses::certain, hosts, std::nullopt).size() <
      defects_of(present, role, Uses::certain, hosts, std::nullopt).size())
    return {};

  const X509& before = *present.chain.front();
  const X509& after = *next.chain.front();
  if (!next.settings.allows_subject_change && subject_of(before) != subject_of(after)) {
    return refusal(fmt::format(
        "the new certificate is of {}, and the present one of {} (ssl.allow.dn.changes)",
        subject_of(after), subject_of(before)));
  }

  for (const std::string& host : hosts_of(before)) {
    if (!next.settings.allows_host_change && !hosts_of(after).contains(host))
      return refusal(
          fmt::format("the new certificate lacks the name {} (ssl.allow.san.changes)", host));
  }
  return {};
}

/// Checks that `next` may replace `present` while the process runs.
Result<> check_succession(const Material& present, const Material& next, Role role, WallTime now) {
  TRY(check_fitness(present, next, role, Uses::possible, now));
  return check_names(present, next, role);
}

}  // namespace

Result<std::unique_ptr<Context>> Context::open(const Env& env, Role role,
                                               const Settings& settings) {
  std::shared_ptr<Library> library = TRY(Library::open(env.secrets));
  std::unique_ptr<Context> context(new Context(env, role, std::move(library)));
  context->material_ = TRY(context->load(TRY(context->with_contents(settings))));
  return context;
}

/// Validates the settings for this role, and returns them with the contents of their files loaded.
Result<Settings> Context::with_contents(Settings settings) const {
  if (role_ == Role::server && !settings.key.is_given())
    return refusal("a server needs a key store with its key and certificate");
  // If the server trusted the machine's certificate authorities, anyone with a publicly issued
  // certificate could log in.
  if (role_ == Role::server && settings.client_auth != ClientAuth::none &&
      !settings.trust.is_given())
    return refusal("a server that asks for certificates of clients needs a trust store");

  const bool connects = role_ == Role::client || settings.is_between_nodes;
  for (const char* const path : machine_authorities) {
    if (connects && !settings.trust.is_given() && env_.secrets.read_file(path))
      settings.trust.path = path;
  }

  for (Source* const source : {&settings.key, &settings.chain, &settings.trust})
    *source = TRY(with_content(env_.secrets, *source));
  return settings;
}

Result<std::shared_ptr<const Material>> Context::load(const Settings& contents) const {
  PrincipalRules rules = TRY(PrincipalRules::parse(contents.principal_rules));
  Material material{library_,
                    contents,
                    std::move(rules),
                    {},
                    {SSL_CTX_new_ex(library_->get(), nullptr, TLS_method()), SSL_CTX_free}};
  SSL_CTX* const context = material.context.get();
  if (context == nullptr) return Error(Errc::internal, "OpenSSL: " + take_error_reason());

  SSL_CTX_set_options(context,
                      SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_max_cert_list(context, peer_chain_bytes_max);
  SSL_CTX_set_dh_auto(context, 1);

  // OpenSSL also offers finite fields of up to 8,192 bits, which any client could choose to waste
  // the server's time.
  if (SSL_CTX_set1_groups_list(context, std::string("X25519:P-256:P-384:P-521").data()) != 1)
    return Error(Errc::internal, "OpenSSL: " + take_error_reason());
  TRY(set_protocols(context, contents));

  if (contents.key.is_given() || contents.chain.is_given()) TRY(set_identity(material));
  if (role_ == Role::server) TRY(keep_working_versions(material));
  if (contents.trust.is_given()) {
    X509_STORE* const store = SSL_CTX_get_cert_store(context);
    // As in Java, every certificate in the trust store is trusted, even if it is not a root
    // certificate.
    X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
    const Certificates trusted =
        TRY(read_certificates(*library_, contents.trust, StorePart::trusted));
    for (const Owned<X509>& certificate : trusted) X509_STORE_add_cert(store, certificate.get());
  }

  return std::make_shared<const Material>(std::move(material));
}

Result<std::shared_ptr<const Material>> Context::load_successor(const Settings& contents) const {
  std::shared_ptr<const Material> next = TRY(load(contents));
  TRY(check_succession(*material_, *next, role_, env_.clock.wall_now()));
  return next;
}

TlsStream* Context::accept(std::unique_ptr<Stream>& stream) const {
  stream = std::make_unique<TlsStream>(env_, material_, std::move(stream), std::nullopt);
  return static_cast<TlsStream*>(stream.get());
}

Result<std::unique_ptr<Stream>> Context::connect(std::unique_ptr<Stream> stream,
                                                 const std::string& host, Time deadline) const {
  auto secured = std::make_unique<TlsStream>(env_, material_, std::move(stream), host);
  TRY(secured->handshake(deadline));
  return std::unique_ptr<Stream>(std::move(secured));
}

Result<> Context::check_client(TlsStream& stream) const { return stream.check_client(material_); }

Result<> Context::check(const Settings& settings) const {
  const Settings contents = TRY(with_contents(settings));
  if (contents != material_->settings) TRY(load_successor(contents));
  return {};
}

void Context::refresh(const Settings& settings, std::string_view owner) {
  const Result<> refreshed = [&]() -> Result<> {
    const Settings contents = TRY(with_contents(settings));
    if (contents == material_->settings) return {};
    material_ = TRY(load_successor(contents));
    const Duration left = expires_at().value_or(env_.clock.wall_now()) - env_.clock.wall_now();
    env_.trace.emit(reloaded, {{"of", owner}, {"expires_in_days", left / 24h}});
    return {};
  }();
  if (!refreshed && refreshed.error().detail != last_refusal_) {
    env_.trace.emit(reload_refused, {{"of", owner},
                                     {"files", files_of(settings)},
                                     {"why", refreshed.error().detail},
                                     {"effect", "the present certificates stay in use"}});
  }
  last_refusal_ = refreshed.error().detail;
  if (!refreshed) refresh_trust(settings.trust, owner);
}

/// Loads only the trust store, so that a key store with a defect keeps no authority trusted.
void Context::refresh_trust(const Source& trust, std::string_view owner) {
  const Result<Source> content = with_content(env_.secrets, trust);
  if (!content || !trust.is_given() || *content == material_->settings.trust) return;
  Settings contents = material_->settings;
  contents.trust = *content;
  const Result<std::shared_ptr<const Material>> next = load_successor(contents);
  if (!next) return;
  material_ = *next;
  env_.trace.emit(reloaded, {{"of", owner}, {"only", "the trust store"}});
}

bool Context::has_trust_store_of(const Settings& settings) const {
  const Source& loaded = material_->settings.trust;
  const Source& named = settings.trust;
  return loaded.path == named.path && (!named.path.empty() || loaded.text == named.text);
}

std::optional<NextStart> Context::next_start(const Settings& settings) const {
  const Result<Settings> contents = with_contents(settings);
  if (contents && *contents == material_->settings) return std::nullopt;
  const Result<std::shared_ptr<const Material>> next =
      contents ? load(*contents) : contents.error();
  if (!next) return NextStart{true, next.error().detail, nullptr};

  std::unique_ptr<Context> context(new Context(env_, role_, library_));
  context->material_ = *next;
  // Where the settings leave open whether peers check the certificate, only a handshake shows it.
  if (role_ == Role::server) {
    const Result<> fit =
        check_fitness(*material_, **next, role_, Uses::certain, env_.clock.wall_now());
    if (!fit) return NextStart{true, fit.error().detail, std::move(context)};
  }
  return NextStart{
      false, check_succession(*material_, **next, role_, env_.clock.wall_now()).error().detail,
      std::move(context)};
}

std::string Context::own_defect() const {
  const Defects defects = defects_of(*material_, role_, Uses::certain, required_hosts(settings()),
                                     env_.clock.wall_now());
  return defects.empty() ? "" : defects.begin()->second;
}

std::string Context::chain_as_pem() const {
  const Owned<BIO> pem(BIO_new(BIO_s_mem()), BIO_free_all);
  for (const Owned<X509>& certificate : material_->chain)
    PEM_write_bio_X509(pem.get(), certificate.get());
  return text_in(*pem);
}

Result<> Context::check_server(const std::string& chain, const std::string& host) const {
  // PEM is less than twice as large as the form in a handshake. Other text would be read as PKCS12,
  // whose author chooses how long that takes.
  if (std::ssize(chain) > 2 * peer_chain_bytes_max || !chain.starts_with("-----BEGIN "))
    return refusal("expected a chain of at most 64 KiB of PEM");
  const Certificates certificates = TRY(read_certificates(*library_, {.text = chain}));
  X509& server = *certificates.front();

  std::string why = why_distrusted(*material_, certificates, Role::server, env_.clock.wall_now());
  if (why.empty() && settings().verifies_host && !host.empty() && !covers_host(server, host))
    why = "it lacks the name " + host;
  if (why.empty()) return {};
  return refusal(
      fmt::format("the certificate of {:.200} is refused: {:.300}", subject_of(server), why));
}

const Settings& Context::settings() const { return material_->settings; }

std::optional<WallTime> Context::expires_at() const {
  std::optional<WallTime> first;
  for (const Owned<X509>& certificate : material_->chain)
    first = std::min(expiry_of(*certificate), first.value_or(WallTime::max()));
  return first;
}

}  // namespace faultline::tls
