// A TCP proxy for real servers, whose network is a simulated World that runs in real time. So each
// network fault of the simulator hits real processes too, without root and without their help.
//
//   real process ──▶ front port ──▶ its own node ══ World ══▶ the server's node ──▶ back port
//
// A server listens on its back port, and everyone knows it by its front port. A connection to a
// front port enters the world at the node of the process that has made it (socket_owner.h). The
// world's own nodes, such as the clients of a scenario, connect to the server's node directly.
//
// One thing differs from a real partition: connect() succeeds, because the proxy accepts. After
// that, nothing passes. docs/guides/testing/real-runs.md has the alternatives.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/process/network/relay.h"
#include "sim/world.h"

namespace faultline::sim::proxy {

/// One listener of a server.
struct Route {
  Endpoint front;
  Endpoint back;
  std::uint16_t alias = 0;  // If not 0, nodes of the world may use this port for `front`.

  /// Whether the front port is open to other machines. All its connections then enter the world at
  /// the node of ProxyNode::other_processes.
  bool is_public() const { return front.host == "0.0.0.0"; }
  /// A report recognises a protocol by its usual port.
  std::uint16_t port_in_world() const { return alias != 0 ? alias : front.port; }
};

class ProxyNode;

class Proxy {
 public:
  /// Makes `world` run in real time for as long as this object exists.
  explicit Proxy(World& world);
  ~Proxy();
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  /// Makes the world's clock go on from where it stands, after a time in which it has not run.
  void skip_idle_time() { origin_ += real_time() - world_.now(); }
  /// Returns how long the world's clock has been paused, because this process got no processor.
  Duration time_lost() const { return time_lost_; }
  /// Returns how far the world's clock can be behind real time at most.
  Duration lag_max() const;
  /// Describes a connection between two servers that does not pass the proxy, and that no fault
  /// would hit. Returns: an empty string if there is none. Errors: unsupported.
  Result<std::string> bypass() const;

 private:
  friend class ProxyNode;

  Time real_time() const { return Time(std::chrono::steady_clock::now() - origin_); }
  Time wait_for(Time due);
  void admit(process::Descriptor connection, const Endpoint& peer, bool is_public);

  World& world_;
  std::chrono::steady_clock::time_point origin_;
  Duration time_lost_{};
  Time polled_at_{};
  std::vector<ProxyNode*> nodes_;
};

/// The place of one real process in the world. Create it on a fiber of its node. Its connections
/// end with it, and its front ports refuse new ones.
class ProxyNode {
 public:
  /// The `process` of the one node that stands for all processes without a node. If there is no
  /// such node, their connections are closed.
  static constexpr pid_t other_processes = -1;

  /// Requires: the node's name is one of its host names.
  ProxyNode(Proxy& proxy, Env& env);
  ~ProxyNode();
  ProxyNode(const ProxyNode&) = delete;
  ProxyNode& operator=(const ProxyNode&) = delete;

  /// Call it on a fiber of the node. Errors: address_in_use.
  Result<> open(const Route& route);
  void set_process(pid_t process);
  /// Suspends until `file` is ready for `events` of poll(2). Errors: cancelled.
  Result<> await(const process::Descriptor& file, short events) {
    return relay_.await(file, events);
  }

 private:
  friend class Proxy;

  struct Front {
    Route route;
    process::Descriptor listener;
  };

  void carry_to_server(Stream& stream, const Endpoint& back);
  void carry_from_process(process::RelayedSocket& socket, const Endpoint& peer);

  Proxy& proxy_;
  Env& env_;
  const std::string name_;
  pid_t process_ = 0;
  std::vector<Front> fronts_;
  /// The connections that enter the world here, by the inode of the process's end.
  std::map<ino_t, std::weak_ptr<process::RelayedSocket>> entered_;
  Condition changed_;
  process::Relay relay_{env_, changed_};
};

}  // namespace faultline::sim::proxy
