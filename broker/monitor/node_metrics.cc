// The metrics of a node as a whole: requests, connections, data directories, the controller and the
// quorum.
#include <algorithm>
#include <array>

#include "broker/monitor/metrics.h"
#include "broker/node/full_limits.h"
#include "broker/replica/repair/repair.h"

namespace faultline {
namespace {

using monitor::Labels;
using monitor::Metric;
using monitor::MetricsPage;

struct DirectoryMetrics {
  std::string path;
  bool is_offline = false;
  bool refuses_writes = false;
  std::optional<DiskSpace> space;  // This is empty if the disk did not respond in time.
};

/// Reads everything that the metrics report about data directories. Suspends.
std::vector<DirectoryMetrics> read_directories(Broker& broker, Env& env) {
  constexpr Duration timeout = 1s;
  std::vector<DirectoryMetrics> metrics;
  for (const LogDirectory& directory : broker.log_directories().all()) {
    const Result<DiskSpace> space = directory.space(after(env.clock.now(), timeout));
    const bool refuses_writes =
        !directory.failure && directory.budget.refuses_writes(env.clock.now());
    metrics.push_back({directory.path, directory.failure.has_value(), refuses_writes,
                       space ? std::optional(*space) : std::nullopt});
  }
  metrics.front().is_offline =
      broker.config().has_broker_role() && broker.replicas().disk_failure().has_value();
  return metrics;
}

void write_directories(MetricsPage& page, const std::vector<DirectoryMetrics>& directories) {
  page.gauge("kafka_log_logmanager_offlinelogdirectorycount", "Data directories that have failed.")
      .add(std::ranges::count(directories, true, &DirectoryMetrics::is_offline));
  Metric& free =
      page.gauge("faultline_disk_free_bytes", "Free space on the volume of a data directory.");
  Metric& total =
      page.gauge("faultline_disk_total_bytes", "Size of the volume of a data directory.");
  Metric& full = page.gauge("faultline_disk_full",
                            "1 while a data directory refuses writes for lack of space.");

  for (const DirectoryMetrics& directory : directories) {
    const Labels labels = Labels().with("directory", directory.path);
    full.add(directory.refuses_writes, labels);
    if (!directory.space) continue;
    free.add(directory.space->free_bytes, labels);
    total.add(directory.space->total_bytes, labels);
  }
}

/// Suspends.
void write_repairs(MetricsPage& page, Broker& broker) {
  std::int64_t count = 0;
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions())
    count += first_unrepaired(*partition) ? 1 : 0;
  page.gauge("faultline_unrepaired_replicas",
             "Replicas with damaged records that no other replica could replace.")
      .add(count);
}

/// Suspends.
void write_strays(MetricsPage& page, Broker& broker) {
  const std::vector<StrayLog> strays = broker.strays().current();
  Metric& count = page.gauge("faultline_stray_logs",
                             "Logs and files that the broker has set aside in a data directory.");
  Metric& size = page.gauge("faultline_stray_bytes", "Size of the strays in a data directory.");
  for (const LogDirectory& directory : broker.log_directories().all()) {
    std::uint64_t bytes = 0;
    for (const StrayLog& stray : strays) bytes += stray.home == &directory ? stray.bytes : 0;
    const Labels labels = Labels().with("directory", directory.path);
    count.add(std::ranges::count(strays, &directory, &StrayLog::home), labels);
    size.add(bytes, labels);
  }
}

void write_limit_metrics(MetricsPage& page, Broker& broker) {
  Metric& full = page.gauge("faultline_limit_full", "1 while a limit is full, and refuses writes.");
  Metric& refusals =
      page.counter("faultline_limit_refusals_total", "Writes that a limit has refused.");
  const auto full_now = full_limits(broker);
  for (const std::string_view limit : write_limits::all) {
    const Labels labels = Labels().with("limit", limit);
    full.add(full_now.contains(limit), labels);
    refusals.add(broker.replicas().limit_refusals().count(limit), labels);
  }
}

std::string_view request_name(const RequestKind& kind) {
  if (kind.api != protocol::ApiKey::fetch) return to_string(kind.api);
  return kind.is_of_follower ? "FetchFollower" : "FetchConsumer";
}

void write_requests(MetricsPage& page, Meters& meters, Time now) {
  constexpr std::array<std::pair<std::uint32_t, std::string_view>, 6> quantiles{
      {{500, "0.50"}, {750, "0.75"}, {950, "0.95"}, {980, "0.98"}, {990, "0.99"}, {999, "0.999"}}};
  Metric& latency = page.gauge(
      "kafka_network_requestmetrics_totaltimems",
      "Milliseconds from a request's arrival until its response was ready, in the last minute.");
  Metric& requests = page.counter("kafka_network_requestmetrics_requests_total",
                                  "Requests that were carried out.");
  Metric& errors = page.counter("kafka_network_requestmetrics_errors_total",
                                "Responses by their first error code.");

  for (auto& [kind, counted] : meters.requests) {
    const Labels labels = Labels().with("request", request_name(kind));
    for (const auto& [per_mille, text] : quantiles) {
      if (const std::optional<Duration> time = counted.latencies.quantile(now, per_mille))
        latency.add(std::chrono::duration<double, std::milli>(*time).count(),
                    labels.with("quantile", text));
    }

    std::uint64_t total = counted.successes;
    errors.add(counted.successes, labels.with("error", "NONE"));
    for (const auto& [code, count] : counted.errors) {
      errors.add(count, labels.with("error", to_string(code)));
      total += count;
    }
    requests.add(total, labels);
    maybe_yield();
  }

  Metric& connections =
      page.gauge("kafka_server_socket_server_metrics_connection_count", "Open connections.");
  for (const auto& [listener, count] : meters.connections)
    connections.add(count, Labels().with("listener", listener));
}

void write_controller(MetricsPage& page, Broker& broker, const ChangeCounts& changes) {
  const bool is_active = is_active_controller(broker);
  const auto count_brokers = [&](bool fenced) {
    const auto is_wanted = [&](const auto& entry) { return entry.second.fenced == fenced; };
    return is_active ? std::ranges::count_if(broker.image().brokers(), is_wanted) : 0;
  };

  page.gauge("kafka_controller_kafkacontroller_activecontrollercount",
             "1 on the active controller.")
      .add(is_active);
  page.gauge("kafka_controller_kafkacontroller_activebrokercount", "Brokers that serve.")
      .add(count_brokers(false));
  page.gauge("kafka_controller_kafkacontroller_fencedbrokercount",
             "Registered brokers that do not serve.")
      .add(count_brokers(true));
  page.counter("kafka_controller_controllerstats_uncleanleaderelections_total",
               "Elections that may have lost records.")
      .add(changes.unclean_elections);
}

void write_broker(MetricsPage& page, Broker& broker, const ChangeCounts& changes) {
  const Labels identity = Labels()
                              .with("address", to_string(broker.listeners().front().advertised))
                              .with("id", broker.node_id());
  page.gauge("kafka_broker_info", "Always 1; the labels name this broker.").add(1, identity);
  page.counter("kafka_server_replicamanager_isrshrinks_total",
               "How often a partition that is led here lost in-sync replicas.")
      .add(changes.isr_shrinks);
  page.counter("kafka_server_replicamanager_isrexpands_total",
               "How often a partition that is led here gained in-sync replicas.")
      .add(changes.isr_expands);
}

std::string_view quorum_state_label(const raft::Core& core, bool has_leader) {
  if (core.leads()) return "leader";
  if (!core.is_voter()) return "observer";
  return has_leader ? "follower" : "candidate";
}

void write_quorum(MetricsPage& page, const raft::Core& core, Time now) {
  const std::optional<raft::NodeId> leader = quorum::live_leader(core, now);
  const std::string_view state = quorum_state_label(core, leader.has_value());
  page.gauge("kafka_server_raftmetrics_current_state",
             "Always 1; the label is this node's role in the metadata quorum.")
      .add(1, Labels().with("current_state", state));
  page.gauge("kafka_server_raftmetrics_current_leader",
             "The leader of the metadata quorum; -1 if this node hears none.")
      .add(leader ? leader->value() : -1);
  page.gauge("kafka_server_raftmetrics_current_epoch", "The term of the metadata quorum.")
      .add(core.term().value());
  page.gauge("kafka_server_raftmetrics_high_watermark",
             "The end of the committed part of the metadata log.")
      .add(raft::next_after(core.commit_index()).value());
  page.gauge("kafka_server_raftmetrics_log_end_offset", "The end of this node's metadata log.")
      .add(raft::next_after(core.log().last().index).value());
}

}  // namespace

NodeMetrics::NodeMetrics(Env& env)
    : env_(env), began_(env.clock.now()), busy_share_(began_), commit_latency_(began_) {}

void NodeMetrics::write(MetricsPage& page, Broker& broker, const ChangeCounts& changes,
                        const quorum::CommitTimes& commits) {
  write_directories(page, read_directories(broker, env_));
  if (broker.config().has_broker_role()) write_repairs(page, broker);
  if (broker.config().has_broker_role()) write_strays(page, broker);
  if (broker.config().has_broker_role()) write_limit_metrics(page, broker);
  write_controller(page, broker, changes);
  if (broker.config().has_broker_role()) write_broker(page, broker, changes);

  const Time now = env_.clock.now();
  write_quorum(page, broker.quorum().core(), now);
  page.gauge("kafka_server_raftmetrics_commit_latency_avg",
             "Milliseconds that this leader has recently needed for a commit.")
      .add(commit_latency_.read(now, commits.total / 1us, commits.count) / 1000);
  write_idle_share(page);
  write_requests(page, *broker.meters(), now);
}

// Both of Kafka's idle metrics get the same value, because here one thread does the work of both
// thread pools.
void NodeMetrics::write_idle_share(MetricsPage& page) {
  const Time now = env_.clock.now();
  const double idle = std::max(
      1 - busy_share_.read(now, env_.tasks.busy_time().count(), (now - began_).count()), 0.0);
  for (const char* name : {"kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
                           "kafka_network_socketserver_networkprocessoravgidle_percent"})
    page.gauge(name,
               "The share of the last minute, from 0 to 1, in which the thread that serves "
               "requests was idle.")
        .add(idle);
}

}  // namespace faultline
