#include "cli/cluster/cluster_state.h"
#include "cli/cluster/cluster_files.h"
#include "reports/json_text.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>

namespace faultline::cli {
namespace {

using nlohmann::ordered_json;

constexpr int version = 1;

std::string file_of(const std::string& directory) { return directory + "/cluster.json"; }

ordered_json to_json(const ClusterNode& node) {
  return {{"id", node.id},
          {"broker", node.is_broker},
          {"controller", node.is_controller},
          {"zookeeper", node.is_zookeeper},
          {"votes_first", node.votes_first},
          {"directory_id", node.directory_id},
          {"host", node.listener.host},
          {"port", node.listener.port},
          {"controller_port", node.controller_listener.port},
          {"metrics_port", node.metrics_listener.port},
          {"back_port", node.back_port},
          {"controller_back_port", node.controller_back_port},
          {"pid", node.process.pid},
          {"beginning", node.process.beginning},
          {"formatted", node.is_formatted},
          {"meant_to_run", node.is_meant_to_run}};
}

ClusterNode node_from(const ordered_json& json) {
  ClusterNode node;
  json.at("id").get_to(node.id);
  json.at("broker").get_to(node.is_broker);
  json.at("controller").get_to(node.is_controller);
  node.is_zookeeper = json.value("zookeeper", false);
  json.at("votes_first").get_to(node.votes_first);
  json.at("directory_id").get_to(node.directory_id);
  json.at("host").get_to(node.listener.host);
  json.at("port").get_to(node.listener.port);
  node.controller_listener.host = node.listener.host;
  json.at("controller_port").get_to(node.controller_listener.port);
  node.metrics_listener = {node.listener.host, json.value("metrics_port", std::uint16_t{0})};
  node.back_port = json.value("back_port", std::uint16_t{0});
  node.controller_back_port = json.value("controller_back_port", std::uint16_t{0});
  json.at("pid").get_to(node.process.pid);
  json.at("beginning").get_to(node.process.beginning);
  json.at("formatted").get_to(node.is_formatted);
  json.at("meant_to_run").get_to(node.is_meant_to_run);
  return node;
}

ordered_json proxy_json(const ClusterState& state) {
  ordered_json json{{"pid", state.proxy.pid},
                    {"beginning", state.proxy.beginning},
                    {"revision", state.revision},
                    {"faults", ordered_json::array()}};
  for (const LinkFault& fault : state.faults)
    json["faults"].push_back({{"nodes", fault.nodes},
                              {"peers", fault.peers},
                              {"one_way", fault.is_one_way},
                              {"delay_ms", fault.delay_ms}});
  json["published"] = state.is_published;
  for (const PublicListener& listener : state.public_listeners)
    json["public_listeners"].push_back({{"node", listener.node},
                                        {"name", listener.name},
                                        {"port", listener.port},
                                        {"advertised_host", listener.advertised.host},
                                        {"advertised_port", listener.advertised.port},
                                        {"back_port", listener.back_port}});
  return json;
}

void read_proxy(const ordered_json& json, ClusterState& state) {
  state.has_proxy = true;
  json.at("pid").get_to(state.proxy.pid);
  json.at("beginning").get_to(state.proxy.beginning);
  json.at("revision").get_to(state.revision);
  for (const ordered_json& one : json.at("faults")) {
    LinkFault& fault = state.faults.emplace_back();
    one.at("nodes").get_to(fault.nodes);
    one.at("peers").get_to(fault.peers);
    one.at("one_way").get_to(fault.is_one_way);
    one.at("delay_ms").get_to(fault.delay_ms);
  }

  state.is_published = json.value("published", false);
  if (!json.contains("public_listeners")) return;
  for (const ordered_json& one : json.at("public_listeners")) {
    PublicListener& listener = state.public_listeners.emplace_back();
    one.at("node").get_to(listener.node);
    one.at("name").get_to(listener.name);
    one.at("port").get_to(listener.port);
    one.at("advertised_host").get_to(listener.advertised.host);
    one.at("advertised_port").get_to(listener.advertised.port);
    one.at("back_port").get_to(listener.back_port);
  }
}

}  // namespace

bool ClusterState::is_cut_off(std::int32_t id) const {
  const auto cuts_off = [id](const std::vector<std::int32_t>& side,
                             const std::vector<std::int32_t>& other) {
    const bool has_clients = std::ranges::count(side, clients_id) > 0;
    return std::ranges::count(side, id) > 0 && (std::ranges::count(other, clients_id) > 0 ||
                                                (!has_clients && side.size() <= other.size()));
  };
  return std::ranges::any_of(faults, [&](const LinkFault& fault) {
    return fault.delay_ms == 0 &&
           (cuts_off(fault.nodes, fault.peers) || cuts_off(fault.peers, fault.nodes));
  });
}

Result<ClusterState> ClusterState::load(const std::string& directory) {
  std::ifstream file(file_of(directory));
  if (!file) return Error(Errc::not_found, "there is no cluster in " + directory);

  try {
    const ordered_json json = ordered_json::parse(file);
    if (json.at("version").get<int>() != version)
      return Error(Errc::corrupt, file_of(directory) + ": of another version");

    ClusterState state;
    json.at("cluster_id").get_to(state.cluster_id);
    json.at("next_id").get_to(state.next_id);
    json.at("first_port").get_to(state.first_port);
    json.at("settings").get_to(state.settings);
    state.is_secure = json.value("secure", false);
    state.has_metrics = json.value("metrics", !state.is_secure);
    if (json.contains("proxy")) read_proxy(json.at("proxy"), state);

    for (const ordered_json& one : json.at("nodes")) {
      ClusterNode node = node_from(one);
      const std::int32_t id = node.id;
      state.nodes.emplace(id, std::move(node));
    }
    return state;
  } catch (const nlohmann::json::exception& error) {
    return Error(Errc::corrupt, file_of(directory) + ": " + error.what());
  }
}

Result<> ClusterState::save(const std::string& directory) const {
  ordered_json json{{"version", version},     {"cluster_id", cluster_id},
                    {"next_id", next_id},     {"first_port", first_port},
                    {"settings", settings},   {"secure", is_secure},
                    {"metrics", has_metrics}, {"nodes", ordered_json::array()}};
  for (const auto& [id, node] : nodes) json["nodes"].push_back(to_json(node));
  if (has_proxy) json["proxy"] = proxy_json(*this);
  return write_small_file(file_of(directory), reports::json_text(json, 2) + "\n");
}

Result<std::unique_ptr<ClusterLock>> ClusterLock::take(const std::string& directory) {
  const std::string path = directory + "/lock";
  const int file = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return Error(Errc::io_error, fmt::format("{}: {}", path, std::strerror(errno)));
  std::unique_ptr<ClusterLock> lock(new ClusterLock(file));
  if (flock(file, LOCK_EX | LOCK_NB) == 0) return lock;
  return Error(Errc::locked, "another command works on the cluster in " + directory);
}

ClusterLock::~ClusterLock() { close(file_); }

}  // namespace faultline::cli
