// Context: the certificate, trusted authorities and rules of a TLS endpoint, which may be a server,
// a client, or both.
//
// There are no session tickets and no session cache. Kafka's connections live long, a resumed
// session would outlive a change of the trust store, and a ticket holds the machine's time, which a
// simulated run must not see.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/env.h"
#include "tls/settings.h"
#include "tls/stream.h"

namespace faultline::tls {

enum class Role : std::uint8_t { client, server };  // A server can also open connections.

/// The interval at which refresh() should be called.
inline constexpr Duration refresh_interval = 3s;

class Context;

/// What a new process would load, where that differs from what a context uses.
struct NextStart {
  /// True if the process would not start, or if its peers would refuse its certificate.
  bool is_unusable = false;
  /// Says why the context refuses these stores. It is empty if the context would accept them.
  std::string why;
  std::unique_ptr<Context> context;  // The pointer is null if the process would not start.
};

class Context {
 public:
  /// Reads the files listed in `settings`, which takes a few milliseconds. The clock, tasks, trace,
  /// jobs and secrets of `env` must outlive the context and its streams. Errors: invalid_argument;
  /// the message identifies the file or key and the problem.
  static Result<std::unique_ptr<Context>> open(const Env& env, Role role, const Settings& settings);

  /// Wraps `stream` in the server side of TLS, and returns the wrapper, which `stream` now owns.
  /// Nothing is read before TlsStream::handshake().
  TlsStream* accept(std::unique_ptr<Stream>& stream) const;
  /// Wraps `stream` in the client side of TLS, and performs the handshake with `host`. Suspends.
  /// Errors: as TlsStream::handshake.
  Result<std::unique_ptr<Stream>> connect(std::unique_ptr<Stream> stream, const std::string& host,
                                          Time deadline) const;

  /// Checks that the present trust store accepts the certificate of a stream from accept(). It may
  /// have changed since that call. Requires: the handshake has succeeded. Errors: invalid_argument.
  Result<> check_client(TlsStream& stream) const;
  /// Returns whether the trust store in use is from the file or the text that `settings` name.
  bool has_trust_store_of(const Settings& settings) const;

  /// Checks whether refresh() would accept these settings and their files.
  /// Errors: as open(); also if the new certificate is not valid now, lacks a name that the current
  /// certificate has, or fails a check of the peers that the current certificate passes.
  Result<> check(const Settings& settings) const;
  /// Reads the files again. If the files or the settings have changed and pass check(), new
  /// connections use them. Open connections are not affected. A new trust store is also used if
  /// only the key store is refused. Changes and refusals are logged under the name `owner`; a
  /// repeated refusal is logged only once.
  void refresh(const Settings& settings, std::string_view owner);

  /// Reads the files of `settings`. Returns nothing if this context uses just these.
  std::optional<NextStart> next_start(const Settings& settings) const;
  /// Returns the first reason why peers that have this side's trust store and settings would refuse
  /// its certificate now, or an empty string.
  std::string own_defect() const;

  /// Returns the certificates that this side shows in a handshake.
  std::string chain_as_pem() const;
  /// Checks whether connect() would accept a server that shows `chain`, which a peer has sent. An
  /// empty `host` is not checked. Errors: invalid_argument, with the reason.
  Result<> check_server(const std::string& chain, const std::string& host) const;

  const Settings& settings() const;
  /// Returns when the first certificate of this side's chain expires, or nothing for a client
  /// without a certificate.
  std::optional<WallTime> expires_at() const;

 private:
  Context(const Env& env, Role role, std::shared_ptr<Library> library)
      : env_(env), role_(role), library_(std::move(library)) {}

  Result<Settings> with_contents(Settings settings) const;
  Result<std::shared_ptr<const Material>> load(const Settings& contents) const;
  Result<std::shared_ptr<const Material>> load_successor(const Settings& contents) const;
  void refresh_trust(const Source& trust, std::string_view owner);

  // These members never change.
  const Env env_;
  const Role role_;
  const std::shared_ptr<Library> library_;
  // These members change, and exist only in memory.
  /// Each stream shares ownership of the material that it started with.
  std::shared_ptr<const Material> material_;
  std::string last_refusal_;
};

}  // namespace faultline::tls
