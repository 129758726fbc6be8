#include "sim/proxy/proxy.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>

#include "sim/process/network/loopback.h"
#include "sim/proxy/socket_owner.h"

namespace faultline::sim::proxy {
namespace {

using process::Descriptor;
using process::RelayedSocket;

// A world that is further behind does not catch up. Its timeouts would all expire at once, before
// any real server had the time to respond.
constexpr Duration lateness_max = 100ms;
// While the world catches up, it looks at the sockets only this often.
constexpr Duration busy_poll_interval = 200us;
constexpr Duration poll_timeout_max = 1s;
constexpr Duration first_connect_timeout = 1s;

}  // namespace

Proxy::Proxy(World& world)
    : world_(world), origin_(std::chrono::steady_clock::now() - (world.now() - Time{})) {
  // Each connection takes two descriptors.
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  world.set_pace([this](Time due) { return wait_for(due); });
}

Proxy::~Proxy() {
  ENSURE(nodes_.empty());
  world_.set_pace(nullptr);
}

Duration Proxy::lag_max() const { return time_lost_ + lateness_max; }

Time Proxy::wait_for(Time due) {
  const Time now = real_time();
  if (now > due && now - due > lateness_max) {
    origin_ += now - due;
    time_lost_ += now - due;
  } else if (now >= due && now < polled_at_ + busy_poll_interval) {
    return due;
  }

  std::vector<pollfd> files;
  std::vector<std::size_t> ends;  // For each node, the end of its fibers' files.
  for (const ProxyNode* node : nodes_) {
    node->relay_.add_waits(files);
    ends.push_back(files.size());
  }
  for (const ProxyNode* node : nodes_) {
    for (const ProxyNode::Front& front : node->fronts_)
      files.push_back({front.listener.number(), POLLIN, 0});
  }

  const Duration timeout = now >= due ? Duration{} : std::min(due - now, poll_timeout_max);
  const timespec limit{timeout / 1s, (timeout % 1s).count()};
  ::ppoll(files.data(), files.size(), &limit, nullptr);

  std::size_t at = 0;
  for (std::size_t i = 0; i < nodes_.size(); at = ends[i++])
    nodes_[i]->relay_.wake(std::span(files).subspan(at, ends[i] - at));
  for (const ProxyNode* node : nodes_) {
    for (const ProxyNode::Front& front : node->fronts_) {
      if (files[at++].revents == 0) continue;
      if (Descriptor accepted{::accept4(front.listener.number(), nullptr, nullptr, SOCK_CLOEXEC)})
        admit(std::move(accepted), {node->name_, front.route.port_in_world()},
              front.route.is_public());
    }
  }

  polled_at_ = real_time();
  return std::min(polled_at_, due);
}

// A connection whose origin is unknown is closed, because it might cross a partition.
void Proxy::admit(Descriptor connection, const Endpoint& peer, bool is_public) {
  const ino_t inode = is_public ? 0 : other_end_of(connection);
  auto origin = std::ranges::find_if(nodes_, [&](const ProxyNode* node) {
    return !is_public && node->process_ > 0 && sockets_of(node->process_).contains(inode);
  });
  // A server may have closed the socket while its descriptors were read.
  if (origin == nodes_.end() && (is_public || other_end_of(connection) != 0))
    origin = std::ranges::find(nodes_, ProxyNode::other_processes, &ProxyNode::process_);
  if (origin == nodes_.end()) return;

  ProxyNode& node = **origin;
  const auto socket = std::make_shared<RelayedSocket>(RelayedSocket{std::move(connection)});
  node.entered_[inode] = socket;
  node.relay_.spawn([&node, socket, peer, inode] {
    node.carry_from_process(*socket, peer);
    node.entered_.erase(inode);
  });
}

Result<std::string> Proxy::bypass() const {
  const std::vector<TcpSocket> sockets = TRY(established_sockets());
  for (const ProxyNode* from : nodes_) {
    const std::set<ino_t> own = from->process_ > 0 ? sockets_of(from->process_) : std::set<ino_t>();
    for (const TcpSocket& socket : sockets) {
      const auto is_target = [&](const ProxyNode* to) {
        return to != from && std::ranges::any_of(to->fronts_, [&](const ProxyNode::Front& front) {
                 return front.route.back.port == socket.peer_port;
               });
      };
      const auto to = std::ranges::find_if(nodes_, is_target);
      if (to != nodes_.end() && own.contains(socket.inode))
        return fmt::format("{} is connected to {} without the proxy", from->name_, (*to)->name_);
    }
  }
  return std::string();
}

ProxyNode::ProxyNode(Proxy& proxy, Env& env)
    : proxy_(proxy), env_(env), name_(proxy.world_.name_of(proxy.world_.current_node())) {
  proxy_.nodes_.push_back(this);
}

ProxyNode::~ProxyNode() { std::erase(proxy_.nodes_, this); }

Result<> ProxyNode::open(const Route& route) {
  fronts_.push_back({route, TRY(process::listen_on_loopback(route.front))});
  for (const std::uint16_t port : {route.front.port, route.alias}) {
    if (port == 0) continue;
    const std::shared_ptr<Listener> listener = TRY(env_.network.listen({"0.0.0.0", port}));
    relay_.spawn([this, listener, back = route.back] {
      while (Result<std::unique_ptr<Stream>> accepted = listener->accept(no_deadline)) {
        relay_.spawn([this, back, stream = std::shared_ptr<Stream>(*std::move(accepted))] {
          carry_to_server(*stream, back);
        });
      }
    });
  }
  return {};
}

// The process may have connected before its id was known. Those connections have entered the world
// at the wrong node, so they are broken.
void ProxyNode::set_process(pid_t process) {
  if (std::exchange(process_, process) == process || process <= 0) return;
  const auto others = std::ranges::find(proxy_.nodes_, other_processes, &ProxyNode::process_);
  if (others == proxy_.nodes_.end()) return;
  for (const ino_t inode : sockets_of(process)) {
    const auto entered = (*others)->entered_.find(inode);
    if (entered == (*others)->entered_.end()) continue;
    if (const std::shared_ptr<RelayedSocket> socket = entered->second.lock())
      ::shutdown(socket->far_end.number(), SHUT_RDWR);
  }
}

void ProxyNode::carry_to_server(Stream& stream, const Endpoint& back) {
  RelayedSocket socket{process::connect_on_loopback(back)};
  if (!socket.far_end || !relay_.await(socket.far_end, POLLOUT) ||
      socket.far_end.socket_option(SOL_SOCKET, SO_ERROR) != 0)
    return stream.reset();
  relay_.carry(socket, stream);
}

// Behind a partition, it tries for as long as the process keeps its end open.
void ProxyNode::carry_from_process(RelayedSocket& socket, const Endpoint& peer) {
  for (Duration timeout = first_connect_timeout;;
       timeout = std::min(2 * timeout, process::connect_timeout)) {
    const Result<std::unique_ptr<Stream>> stream =
        env_.network.connect(peer, env_.clock.now() + timeout);
    if (stream) return relay_.carry(socket, **stream);
    if (stream.error() != Errc::timed_out || socket.far_end.is_ready(POLLRDHUP)) return;
  }
}

}  // namespace faultline::sim::proxy
