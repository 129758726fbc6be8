// RealNetwork adds host name resolution to the reactor, which handles only addresses.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "runtime/asio/file_lane.h"
#include "runtime/asio/reactor.h"
#include "runtime/network.h"

namespace faultline {

class RealNetwork final : public Network {
 public:
  RealNetwork(Reactor& reactor, Completions& completions)
      : reactor_(reactor), name_lookups_(completions, 2) {}

  Result<std::unique_ptr<Listener>> listen(const Endpoint& local) override;
  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;

 private:
  Result<std::vector<SocketAddress>> resolve(const Endpoint& endpoint, Time deadline);
  Result<std::unique_ptr<Listener>> listen_with_retries(const SocketAddress& address);

  Reactor& reactor_;
  /// The peers that were given by host name instead of by address.
  std::set<std::string> asked_for_;
  /// Lookups have their own lane, because a name server that is down blocks a thread for seconds.
  FileLane name_lookups_;
};

}  // namespace faultline
