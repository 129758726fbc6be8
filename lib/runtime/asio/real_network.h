// RealNetwork adds host name resolution to the reactor, which handles only addresses. A listener
// on a name accepts at all of its addresses.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/asio/file_lane.h"
#include "runtime/asio/reactor.h"
#include "runtime/name_cache.h"
#include "runtime/name_checker.h"
#include "runtime/network.h"

namespace faultline {

class RealNetwork final : public Network, public NameChecker {
 public:
  RealNetwork(Reactor& reactor, Completions& completions, const Clock& clock, Trace& trace);

  Result<std::unique_ptr<Listener>> listen(const Endpoint& local) override;
  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;
  Result<> check_name(const std::string& host) override;

 private:
  Result<std::vector<SocketAddress>> resolve(const Endpoint& endpoint, Time deadline);
  Result<> listen_on_each(const std::vector<SocketAddress>& addresses,
                          std::vector<std::unique_ptr<Listener>>& listeners);

  Reactor& reactor_;
  /// Lookups have their own lane, because a name server that is down blocks a thread for seconds.
  FileLane name_lookups_;
  NameCache names_;
};

}  // namespace faultline
