// LateStream is a connection that can deliver a request late, as a slow proxy would. The program's
// writes succeed at once, and the server gets them even if the program closes the connection first.
//
// All later bytes wait behind the request, so no protocol sees an order that it forbids. Only the
// calls of HTTP/2 pass each other.
#pragma once

#include "app/protocols/interceptor.h"
#include "runtime/tcp_control.h"

namespace faultline::harness {

class LateStream final : public Stream, public ControlledStream {
 public:
  /// Requires: `interceptor` outlives the stream.
  LateStream(Interceptor& interceptor, std::unique_ptr<Stream> inner);
  ~LateStream() override;

  bool is_holding() const;
  /// Holds the request that the next write completes. `key` is its WireRequest::key. Requires: not
  /// is_holding().
  void hold(Duration latency, RequestId request, const std::string& key);

  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override;
  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override;
  Result<> shutdown_write() override;
  void reset() override;
  bool peer_has_ended() override;
  const Endpoint& local() const override;
  const Endpoint& peer() const override;
  TcpControl* tcp_control() override;

 private:
  struct Link;

  Interceptor& interceptor_;
  const std::shared_ptr<Link> link_;  // The fiber that delivers the request keeps it open.
  bool has_written_ = false;
  std::string unread_;
};

}  // namespace faultline::harness
