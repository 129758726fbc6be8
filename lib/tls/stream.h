// TlsStream: a Stream that encrypts another Stream, and keeps all guarantees of runtime/network.h.
//
// OpenSSL sees two buffers and never the stream, so no fiber is suspended inside OpenSSL, and one
// fiber may read while another writes. The buffers exist only while they hold bytes, or while a
// read waits.
//
// Once a record is encrypted, it must be sent. If a write reaches its deadline first, it still
// reports the records as written, and a background fiber sends the rest. The next write waits for
// that fiber.
//
// A large read or write runs on another thread, with its calls on the socket, if the inner stream
// has TransferThreads. The other direction waits meanwhile.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/env.h"
#include "runtime/network.h"

struct ssl_st;

namespace faultline::tls {

class Library;
class Wire;
struct Material;

/// A callback that receives the estimated cost of responding to the peer's next handshake flight.
/// It may suspend, and may refuse.
using Charge = std::function<Result<>(Duration processor_time)>;

class TlsStream final : public Stream {
 public:
  /// Called by Context. `server` is the host that a client connects to.
  TlsStream(const Env& env, std::shared_ptr<const Material> material, std::unique_ptr<Stream> inner,
            std::optional<std::string> server);
  ~TlsStream() override;

  /// Performs the handshake. A server logs a failure. Suspends.
  /// Requires: called once, before any read or write.
  /// Errors: invalid_argument (one end has refused the other, and the detail says why); truncated
  /// (the peer has closed the connection during the handshake); closed (a client has closed it
  /// without a byte); those of Stream and of `charge`.
  Result<> handshake(Time deadline, const Charge& charge = {});
  /// Returns the name that the principal rules derive from the client's certificate, if the client
  /// presented one.
  const std::optional<std::string>& client_name() const { return client_name_; }
  /// Called by Context::check_client().
  Result<> check_client(const std::shared_ptr<const Material>& present);

  /// A record that fails verification causes connection_reset. If the inner stream ends between two
  /// records, that counts as a normal end. Many clients send no close_notify, and our protocols
  /// detect a truncated frame.
  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override;
  Result<std::size_t> read_announced(MutableBytes buffer, Time deadline) override;
  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override;
  Result<> shutdown_write() override;
  void reset() override;
  bool peer_has_ended() override;
  const Endpoint& local() const override;
  const Endpoint& peer() const override;

 private:
  Result<> establish(Time deadline, const Charge& charge);
  Result<> begin_session();
  Result<> exchange(Time deadline, const Charge& charge);
  Result<> name_client();
  Result<> usable() const;
  bool hands_over(std::size_t bytes) const;
  Result<std::size_t> read_records(MutableBytes buffer, bool elsewhere);
  Result<std::size_t> write_records(std::span<const Bytes> pieces);
  Error broken(const std::string& why);

  // These members never change.
  Clock& clock_;
  Trace& trace_;
  Jobs& jobs_;
  const std::shared_ptr<const Material> material_;
  /// The fiber that sends the rest of a write shares ownership of the wire.
  const std::shared_ptr<Wire> wire_;
  const std::optional<std::string> server_;
  // These members change, and exist only in memory.
  ssl_st* session_ = nullptr;
  std::optional<std::string> client_name_;
  /// The last material whose trust store has accepted the client.
  std::shared_ptr<const Material> trusted_by_ = material_;
  bool is_plaintext_ = false;  // Settings::allows_plaintext
  bool is_reset_ = false;
  bool is_broken_ = true;  // This flag is also true until the handshake has succeeded.
  bool has_ended_writing_ = false;
};

}  // namespace faultline::tls
