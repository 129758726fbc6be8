#include "zookeeper/server/four_letter_words.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/names/printable.h"
#include "base/text.h"
#include "zookeeper/catalog/bugs.h"
#include "zookeeper/server/metric_list.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {
namespace {

// `dump` lists at most this many ephemeral znodes, so that its response is bounded.
constexpr std::size_t dumped_paths_max = 10'000;

std::int64_t milliseconds_in(Duration time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

struct Latency {
  explicit Latency(const Traffic& traffic)
      : min(traffic.responded == 0 ? 0 : milliseconds_in(traffic.latency_min)),
        max(milliseconds_in(traffic.latency_max)) {
    const std::int64_t microseconds =
        traffic.latency_sum.count() / std::max<std::int64_t>(traffic.responded, 1) / 1000;
    mean = fmt::format("{}.{:03}", microseconds / 1000, microseconds % 1000);
  }

  std::int64_t min;
  std::int64_t max;
  std::string mean;
};

/// Clients use the first three numbers of the version to decide which features are available.
std::string version_of(const Service& service) {
  return fmt::format("3.9.4-faultline-{}, built on 1970-01-01 00:00 UTC", service.config.version);
}

std::string connection_lines(const Service& service, bool with_sessions) {
  std::string text;
  for (const auto& [id, connection] : service.connections()) {
    const Traffic& traffic = connection->traffic();
    text += fmt::format(" /{}[{}](queued={},recved={},sent={}", to_string(connection->peer()),
                        connection->session() != 0 ? 1 : 0, connection->outstanding(),
                        traffic.received, traffic.sent);
    if (with_sessions && connection->session() != 0) {
      const Latency latency(traffic);
      text += fmt::format(
          ",sid={},to={},minlat={},avglat={},maxlat={}", hex(connection->session()),
          milliseconds_in(connection->timeout()), latency.min,
          milliseconds_in(traffic.latency_sum) / std::max<std::int64_t>(traffic.responded, 1),
          latency.max);
    }
    text += ")\n";
  }
  return text + "\n";
}

std::string summary(const Service& service, const std::string& clients) {
  const Latency latency(service.traffic);
  return fmt::format(
      "Zookeeper version: {}\n{}Latency min/avg/max: {}/{}/{}\nReceived: {}\nSent: "
      "{}\nConnections: {}\nOutstanding: {}\n"
      "Zxid: {}\nMode: {}\nNode count: {}\n",
      version_of(service), clients, latency.min, latency.mean, latency.max,
      service.traffic.received, service.traffic.sent, service.connections().size(),
      outstanding_of(service), hex(service.replica.state().zxid), mode_of(service),
      service.replica.state().tree.size() + 1);  // ZooKeeper counts its root twice.
}

std::string monitor_lines(const Service& service) {
  std::string text =
      fmt::format("zk_version\t{}\nzk_server_state\t{}\nzk_avg_latency\t{}\n", version_of(service),
                  mode_of(service), Latency(service.traffic).mean);
  for (const Metric& metric : metrics_of(service))
    text += fmt::format("zk_{}\t{}\n", metric.name, metric.value);
  return text;
}

std::string settings(const Service& service) {
  const ServerConfig& config = service.config;
  const std::string text = fmt::format(
      "clientPort={}\ndataDir={}\ntickTime={}\nmaxClientCnxns={}\nminSessionTimeout={}"
      "\nmaxSessionTimeout={}\nserverId={}\n",
      config.client_port, config.data_directory, config.tick_ms, config.connections_per_address_max,
      config.session_timeout_ms_min, config.session_timeout_ms_max,
      config.members.empty() ? 0 : config.id);
  return config.members.empty()
             ? text
             : text + "membership: \n" + to_string(service.replica.state().configuration());
}

std::string dump(const Service& service) {
  const State& state = service.replica.state();
  std::string text =
      fmt::format("SessionTracker dump:\nGlobal Sessions({}):\n", state.sessions.size());
  for (const auto& [id, session] : state.sessions)
    text += fmt::format("{}\t{}ms\n", hex(id), session.timeout_ms);

  text += fmt::format("ephemeral nodes dump:\nSessions with Ephemerals ({}):\n",
                      state.tree.ephemerals().size());
  std::size_t left = dumped_paths_max;
  for (const auto& [id, paths] : state.tree.ephemerals()) {
    text += hex(id) + ":\n";
    for (const std::string_view path : paths) {
      if (left-- == 0) return text + "\t...\n";
      text += fmt::format("\t{}\n", printable(truncated_name(path, 1000)));
    }
  }
  return text;
}

// `srvr` and `stat` end with lines that ZooKeeper does not have. `faultline health` reads them.

/// Returns an empty string if an older Faultline version founded the ensemble, because its history
/// then has no id.
std::string history_id_line(const Service& service) {
  const raft::Incarnation founder = service.replica.node().core().history().lineage->founder;
  return founder.known() ? fmt::format("History: {:016x}{:016x}\n", founder.high, founder.low) : "";
}

std::string other_history_line(const Service& service) {
  const quorum::Node& node = service.replica.node();
  const std::vector<std::int32_t> others = node.nodes_of_other_histories();
  if (others.empty()) return {};
  std::string what = node.history_conflict();
  if (what.empty())
    what = fmt::format("server {} has met another history on server {}", service.config.id,
                       fmt::join(others, ", "));
  return fmt::format("Other history: {}\n", what);
}

std::string problem_line(std::string_view id, std::string_view what) {
  return fmt::format("Problem: {} {}\n", id, what);
}

/// Returns the number of voters, and what this server knows against stopping another server.
std::string problem_lines(const Service& service) {
  // The second part of the known bug.
  if (bug(bugs::ready_before_voting)) return {};
  const ServerConfig& config = service.config;
  const quorum::Node& node = service.replica.node();
  const std::string name = fmt::format("server {}", config.id);

  std::string text = fmt::format("Voters: {}\n", node.core().voters().size());
  for (const MemberFinding& found : service.next_start.findings(service.sessions.live_servers()))
    text += fmt::format("{}: {} {}\n", found.forbids_restart ? "Problem" : "Risk", found.id,
                        found.what);
  for (const raft::NodeProblem& problem : node.problems())
    text += problem_line(to_string(problem.kind), problem.what);
  if (const std::string why = service.why_not_ready(); !why.empty())
    text += problem_line("server_not_ready", name + " is not ready: " + why);

  const auto refuses = [&](std::string_view what) {
    text += problem_line("full_limit", fmt::format("{} refuses {}", name, what));
  };
  if (service.is_disk_full()) refuses("writes that grow the tree: its disk is full");
  if (service.is_tree_full()) refuses("writes that grow the tree: it has reached maxTreeBytes");
  if (service.are_sessions_full()) refuses("new sessions: the ensemble has reached maxSessions");

  const auto store = service.store_check != nullptr ? service.store_check->run() : std::nullopt;
  if (store && store->is_unusable) text += problem_line("unusable_store", store->what);
  if (store && !store->is_unusable) text += fmt::format("Risk: different_store {}\n", store->what);
  return text;
}

bool is_allowed(std::string_view word, const ServerConfig& config) {
  const std::vector<std::string_view> allowed = list_items(config.four_letter_words);
  return word == "srvr" || std::ranges::count(allowed, word) > 0 ||
         std::ranges::count(allowed, "*") > 0;
}

}  // namespace

std::optional<std::string> respond_to_four_letter_word(std::int32_t first, const Service& service) {
  std::array<std::uint8_t, sizeof first> letters{};
  store_be(letters.data(), first);
  const std::string_view word = as_text(letters);

  constexpr std::string_view words =
      "ruok isro envi srvr stat mntr conf cons wchs dump wchc wchp crst srst dirs gtmk stmk hash";
  if (std::ranges::count(list_items(words, " "), word) == 0) return std::nullopt;
  if (!is_allowed(word, service.config))
    return fmt::format("{} is not executed because it is not in the whitelist.\n", word);

  if (word == "ruok") return "imok";
  if (word == "isro") {
    if (!service.is_serving()) return "null";
    return service.is_disk_full() || service.is_tree_full() ? "ro" : "rw";
  }
  if (word == "envi")
    return fmt::format("Environment:\nzookeeper.version={}\n", version_of(service));

  if (!service.is_serving())
    return "This ZooKeeper instance is not currently serving requests\n" +
           other_history_line(service);
  if (word == "srvr" || word == "stat") {
    const std::string clients =
        word == "stat" ? "Clients:\n" + connection_lines(service, false) : "";
    return summary(service, clients) + history_id_line(service) + other_history_line(service) +
           problem_lines(service);
  }
  if (word == "mntr") return monitor_lines(service);
  if (word == "conf") return settings(service);
  if (word == "cons") return connection_lines(service, true);
  if (word == "dump") return dump(service);
  if (word != "wchs") return fmt::format("{} is not supported by this server.\n", word);

  const WatchTable& watches = service.watches;
  return fmt::format("{} connections watching {} paths\nTotal watches:{}\n",
                     watches.watcher_count(), watches.path_count(), watches.size());
}

}  // namespace faultline::zookeeper
