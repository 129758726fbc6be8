#include "zookeeper/server/four_letter_words.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {
namespace {

// The ephemerals that `dump` lists, so that its answer is bounded.
constexpr std::size_t dumped_paths_max = 10'000;

std::int64_t milliseconds_in(Duration time) { return std::chrono::duration_cast<std::chrono::milliseconds>(time).count(); }

struct Latency {
  explicit Latency(const Traffic& traffic)
      : min(traffic.answered == 0 ? 0 : milliseconds_in(traffic.latency_min)), max(milliseconds_in(traffic.latency_max)) {
    const std::int64_t microseconds = traffic.latency_sum.count() / std::max<std::int64_t>(traffic.answered, 1) / 1000;
    mean = fmt::format("{}.{:03}", microseconds / 1000, microseconds % 1000);
  }

  std::int64_t min;
  std::int64_t max;
  std::string mean;
};

/// Clients choose their features by the first three numbers.
std::string version_of(const Service& service) {
  return fmt::format("3.9.4-faultline-{}, built on 1970-01-01 00:00 UTC", service.config.version);
}

std::string_view mode_of(const Service& service) {
  if (service.config.members.empty()) return "standalone";
  const raft::Core& core = service.replica.core();
  if (core.leads()) return "leader";
  // A participant that is about to become a voter is not called an observer.
  const Members members = service.replica.state().configuration().members;
  const auto self = members.find(service.config.id);
  return core.is_voter() || (self != members.end() && !self->second.is_observer) ? "follower" : "observer";
}

std::size_t outstanding_of(const Service& service) {
  std::size_t count = 0;
  for (const auto& [id, connection] : service.connections()) count += connection->outstanding();
  return count;
}

std::string connection_lines(const Service& service, bool with_sessions) {
  std::string text;
  for (const auto& [id, connection] : service.connections()) {
    const Traffic& traffic = connection->traffic();
    text += fmt::format(" /{}[{}](queued={},recved={},sent={}", to_string(connection->peer()), connection->session() != 0 ? 1 : 0,
                        connection->outstanding(), traffic.received, traffic.sent);
    if (with_sessions && connection->session() != 0) {
      const Latency latency(traffic);
      text += fmt::format(",sid={},to={},minlat={},avglat={},maxlat={}", hex(connection->session()),
                          milliseconds_in(connection->timeout()), latency.min,
                          milliseconds_in(traffic.latency_sum) / std::max<std::int64_t>(traffic.answered, 1), latency.max);
    }
    text += ")\n";
  }
  return text + "\n";
}

std::string summary(const Service& service, const std::string& clients) {
  const Latency latency(service.traffic);
  return fmt::format(
      "Zookeeper version: {}\n{}Latency min/avg/max: {}/{}/{}\nReceived: {}\nSent: {}\nConnections: {}\nOutstanding: {}\n"
      "Zxid: {}\nMode: {}\nNode count: {}\n",
      version_of(service), clients, latency.min, latency.mean, latency.max, service.traffic.received, service.traffic.sent,
      service.connections().size(), outstanding_of(service), hex(service.replica.state().zxid), mode_of(service),
      service.replica.state().tree.size() + 1);  // ZooKeeper counts its root twice
}

std::string monitor(const Service& service) {
  const State& state = service.replica.state();
  const raft::Core& core = service.replica.core();
  const Latency latency(service.traffic);
  std::size_t ephemerals = 0;
  for (const auto& [session, paths] : state.tree.ephemerals()) ephemerals += paths.size();
  std::string text;
  const auto add = [&](std::string_view key, const auto& value) { text += fmt::format("zk_{}\t{}\n", key, value); };
  add("version", version_of(service));
  add("server_state", mode_of(service));
  add("avg_latency", latency.mean);
  add("max_latency", latency.max);
  add("min_latency", latency.min);
  add("packets_received", service.traffic.received);
  add("packets_sent", service.traffic.sent);
  add("num_alive_connections", service.connections().size());
  add("outstanding_requests", outstanding_of(service));
  add("znode_count", state.tree.size() + 1);
  add("watch_count", service.watches.size());
  add("ephemerals_count", ephemerals);
  add("approximate_data_size", state.tree.bytes());
  add("global_sessions", state.sessions.size());
  const auto* const leader = std::get_if<raft::Leader>(&core.role());
  if (leader == nullptr || service.config.members.empty()) return text;
  std::array<std::size_t, 2> synced{};  // observers, voters
  for (const auto& [key, peer] : leader->peers) {
    const bool answers = service.now() < after(peer.heard, core.config().election_timeout);
    if (answers && std::holds_alternative<raft::Replicate>(peer.state)) ++synced[core.voters().contains(key) ? 1 : 0];
  }
  add("learners", synced[0] + synced[1]);
  add("followers", synced[1]);
  add("synced_followers", synced[1]);
  add("synced_observers", synced[0]);
  add("quorum_size", core.voters().size());
  add("pending_syncs", 0);
  return text;
}

std::string settings(const Service& service) {
  const ServerConfig& config = service.config;
  const std::string text = fmt::format(
      "clientPort={}\ndataDir={}\ntickTime={}\nmaxClientCnxns={}\nminSessionTimeout={}\nmaxSessionTimeout={}\nserverId={}\n",
      config.client_port, config.data_directory, config.tick_ms, config.connections_per_address_max,
      config.session_timeout_ms_min, config.session_timeout_ms_max, config.members.empty() ? 0 : config.id);
  return config.members.empty() ? text : text + "membership: \n" + to_string(service.replica.state().configuration());
}

std::string dump(const Service& service) {
  const State& state = service.replica.state();
  std::string text = fmt::format("SessionTracker dump:\nGlobal Sessions({}):\n", state.sessions.size());
  for (const auto& [id, session] : state.sessions) text += fmt::format("{}\t{}ms\n", hex(id), session.timeout_ms);
  text += fmt::format("ephemeral nodes dump:\nSessions with Ephemerals ({}):\n", state.tree.ephemerals().size());
  std::size_t left = dumped_paths_max;
  for (const auto& [id, paths] : state.tree.ephemerals()) {
    text += hex(id) + ":\n";
    for (const std::string_view path : paths) {
      if (left-- == 0) return text + "\t...\n";
      text += fmt::format("\t{:.1000}\n", path);
    }
  }
  return text;
}

bool is_allowed(std::string_view word, const ServerConfig& config) {
  const std::vector<std::string_view> allowed = list_items(config.four_letter_words);
  return word == "srvr" || std::ranges::count(allowed, word) > 0 || std::ranges::count(allowed, "*") > 0;
}

}  // namespace

std::optional<std::string> answer_four_letter_word(std::int32_t first, const Service& service) {
  std::array<std::uint8_t, sizeof first> letters{};
  store_be(letters.data(), first);
  const std::string_view word = as_text(letters);
  constexpr std::string_view words = "ruok isro envi srvr stat mntr conf cons wchs dump wchc wchp crst srst dirs gtmk stmk hash";
  if (std::ranges::count(list_items(words, " "), word) == 0) return std::nullopt;
  if (!is_allowed(word, service.config)) return fmt::format("{} is not executed because it is not in the whitelist.\n", word);
  if (word == "ruok") return "imok";
  if (word == "isro") return service.is_serving() ? "rw" : "null";
  if (word == "envi") return fmt::format("Environment:\nzookeeper.version={}\n", version_of(service));
  if (!service.is_serving()) return "This ZooKeeper instance is not currently serving requests\n";
  if (word == "srvr") return summary(service, "");
  if (word == "stat") return summary(service, "Clients:\n" + connection_lines(service, false));
  if (word == "mntr") return monitor(service);
  if (word == "conf") return settings(service);
  if (word == "cons") return connection_lines(service, true);
  if (word == "dump") return dump(service);
  if (word != "wchs") return fmt::format("{} is not supported by this server.\n", word);
  const WatchTable& watches = service.watches;
  return fmt::format("{} connections watching {} paths\nTotal watches:{}\n", watches.watcher_count(), watches.path_count(),
                     watches.size());
}

}  // namespace faultline::zookeeper
