// A node's side of the simulated network: Network, Listener and Stream. They suspend and wake
// fibers; Internet decides what happens on the wire.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "runtime/name_cache.h"
#include "runtime/name_checker.h"
#include "runtime/network.h"
#include "runtime/sync.h"
#include "runtime/tcp_control.h"
#include "sim/network/internet.h"

namespace faultline::sim {

class SimStream final : public Stream, public ControlledStream, private TcpControl {
 public:
  SimStream(Internet& internet, Connection& connection, std::size_t side);
  ~SimStream() override;

  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override;
  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override;
  Result<> shutdown_write() override;
  void reset() override;
  bool peer_has_ended() override;
  const Endpoint& local() const override { return connection_.half[side_].local; }
  const Endpoint& peer() const override { return connection_.half[1 - side_].local; }
  TcpControl* tcp_control() override { return this; }

 private:
  void set_timers(const TcpTimers& timers) override;
  Result<> await_break() override;
  TcpBreak kind_of_break() const override;
  void reset_at_close() override;

  Internet& internet_;
  Host& host_;
  Connection& connection_;
  const std::size_t side_;
};

class SimListener final : public Listener {
 public:
  SimListener(Internet& internet, Host& host, Endpoint local)
      : internet_(internet), host_(host), local_(std::move(local)) {}
  ~SimListener() override { close(); }

  Result<std::unique_ptr<Stream>> accept(Time deadline) override;
  const Endpoint& local() const override { return local_; }
  void close() override;

  /// Linux's default for the number of connections that wait to be accepted.
  static constexpr std::size_t backlog = 4096;

 private:
  friend class Internet;

  Internet& internet_;
  Host& host_;
  const Endpoint local_;
  bool closed_ = false;
  /// The slot and generation of each connection that waits to be accepted.
  std::deque<std::pair<std::uint32_t, std::uint32_t>> pending_;
  WaitQueue acceptors_;
};

class SimNetwork final : public Network, public NameChecker {
 public:
  SimNetwork(Internet& internet, Host& host) : internet_(internet), host_(host) {}

  /// Call this function before each process starts. A process has its own cache of names.
  void process_starts(Tasks& tasks, const Clock& clock, Trace& trace);

  Result<std::unique_ptr<Listener>> listen(const Endpoint& named) override;
  Result<std::unique_ptr<Stream>> connect(const Endpoint& named, Time deadline) override;
  Result<> send_datagram(const Datagram& datagram) override;
  Result<Datagram> receive_datagram() override;
  Result<> check_name(const std::string& host) override;

 private:
  Result<Endpoint> resolve(const Endpoint& endpoint, Time deadline);
  Result<NameCache::Addresses> look_up(const std::string& name, const Clock& clock);

  Internet& internet_;
  Host& host_;
  std::optional<NameCache> names_;
};

}  // namespace faultline::sim
