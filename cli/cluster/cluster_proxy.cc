#include "cli/cluster/cluster_proxy.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "cli/cluster/cluster_files.h"
#include "cli/cluster/cluster_state.h"
#include "sim/proxy/proxy.h"

namespace faultline::cli {
namespace {

constexpr Duration state_poll_interval = 50ms;

std::string revision_file(const std::string& directory) { return directory + "/proxy.revision"; }

sim::Options proxy_world_options() {
  sim::Options options{.trace_keep = sim::TraceKeep::none};
  // The window is what Linux grows a connection's buffers to.
  options.link = options.loopback = {.latency = {}, .window_bytes = 4 << 20};
  return options;
}

class ClusterProxy {
 public:
  explicit ClusterProxy(std::string directory) : directory_(std::move(directory)) {}
  ~ClusterProxy() {
    for (const auto& [id, place] : places_) world_.kill(place.node);
  }
  ClusterProxy(const ClusterProxy&) = delete;
  ClusterProxy& operator=(const ClusterProxy&) = delete;

  Result<> run() {
    TRY(proxy_.bypass());  // Fails on a kernel that cannot say who has made a connection.
    add_place(clients_id, {});
    for (std::uint64_t applied = 0;; world_.run_for(state_poll_interval)) {
      const Result<ClusterState> state = ClusterState::load(directory_);
      if (!state && state.error() == Errc::not_found) return {};
      if (!state) continue;  // On a full disk, the file is overwritten in place.

      follow_nodes(*state);
      if (state->is_published && !published_.is_set()) {
        published_.set();
        world_.run_for(Duration{});
      }
      TRY(opened_);
      if (std::exchange(applied, state->revision) == state->revision) continue;
      apply(state->faults);
      TRY(write_small_file(revision_file(directory_), std::to_string(applied) + "\n"));
    }
  }

 private:
  /// A node of the cluster, or the clients.
  struct Place {
    sim::NodeId node = sim::no_node;
    sim::proxy::ProxyNode* proxied = nullptr;  // Set while the node runs.
  };
  using Link = std::pair<sim::NodeId, sim::NodeId>;

  /// Requires: the public routes come last.
  void add_place(std::int32_t id, std::vector<sim::proxy::Route> routes) {
    const std::string name = "node-" + std::to_string(id);
    Place& place = places_[id];
    place.node = world_.add_node(name, {name}, [this, &place, routes](Env& env) {
      sim::proxy::ProxyNode node(proxy_, env);
      place.proxied = &node;
      for (const sim::proxy::Route& route : routes) {
        if (route.is_public() && !published_.wait()) return;
        if (opened_) opened_ = node.open(route);
      }
      if (routes.empty()) node.set_process(sim::proxy::ProxyNode::other_processes);
      static_cast<void>(sleep_until(no_deadline));
    });
    world_.run_for(Duration{});
  }

  void follow_nodes(const ClusterState& state) {
    for (const auto& [id, node] : state.nodes) {
      if (node.back_port == 0) continue;
      if (!places_.contains(id)) {
        std::vector<sim::proxy::Route> routes{{node.listener, node.bound_listener()}};
        if (node.controller_back_port != 0)
          routes.push_back({node.controller_listener, node.bound_controller_listener()});
        for (const PublicListener& listener : state.public_listeners) {
          if (listener.node == id)
            routes.push_back(
                {{"0.0.0.0", listener.port}, {node.listener.host, listener.back_port}});
        }
        add_place(id, std::move(routes));
      }
      places_.at(id).proxied->set_process(node.process.pid);
    }

    std::erase_if(places_, [&](const auto& place) {
      const bool is_removed = place.first != clients_id && !state.nodes.contains(place.first);
      if (is_removed) world_.kill(place.second.node);
      return is_removed;
    });
  }

  std::set<Link> links_of(const LinkFault& fault) const {
    std::set<Link> links;
    for (const std::int32_t from : fault.nodes) {
      for (const std::int32_t to : fault.peers) {
        if (!places_.contains(from) || !places_.contains(to)) continue;
        links.emplace(places_.at(from).node, places_.at(to).node);
        if (!fault.is_one_way) links.emplace(places_.at(to).node, places_.at(from).node);
      }
    }
    return links;
  }

  // A link that stays cut is not opened in between, not even for an instant.
  void apply(const std::vector<LinkFault>& faults) {
    for (const Link& link : std::exchange(delayed_, {}))
      world_.link(link.first, link.second).latency = {};

    std::set<Link> cut;
    for (const LinkFault& fault : faults) {
      for (const Link& link : links_of(fault)) {
        (fault.delay_ms == 0 ? cut : delayed_).insert(link);
        Duration& delay = world_.link(link.first, link.second).latency.min;
        delay = std::max<Duration>(delay, std::chrono::milliseconds(fault.delay_ms));
      }
    }

    for (const Link& link : cut) {
      if (!cut_.contains(link))
        cut_[link] = world_.partition({link.first}, {link.second}, sim::Direction::one_way);
    }
    std::erase_if(cut_, [&](const auto& partition) {
      if (!cut.contains(partition.first)) world_.heal(partition.second);
      return !cut.contains(partition.first);
    });
  }

  const std::string directory_;
  sim::World world_{proxy_world_options()};
  sim::proxy::Proxy proxy_{world_};
  std::map<std::int32_t, Place> places_;
  Event published_;
  Result<> opened_;  // The first failure to open a port.
  std::map<Link, sim::NetworkPartition> cut_;
  std::set<Link> delayed_;
};

}  // namespace

Result<> run_cluster_proxy(const std::string& directory) { return ClusterProxy(directory).run(); }

std::uint64_t applied_revision(const std::string& directory) {
  std::uint64_t revision = 0;
  std::ifstream(revision_file(directory)) >> revision;
  return revision;
}

}  // namespace faultline::cli
