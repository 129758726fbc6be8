#include "zookeeper/server/server_monitor.h"

#include <algorithm>

#include "zookeeper/server/metric_list.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint server_started{"zookeeper.started", TraceLevel::notice};

}  // namespace

Result<> ServerMonitor::listen() {
  if (config_.metrics_port < 0) return {};
  return endpoint_.listen({config_.metrics_host, static_cast<std::uint16_t>(config_.metrics_port)});
}

Result<> ServerMonitor::run(Service& service, const tls::Context* tls) {
  env_.trace.emit(server_started, {{"server", config_.id},
                                   {"servers", std::max<std::size_t>(config_.members.size(), 1)}});
  TaskGroup reporting(env_.tasks);
  reporting.spawn("quorum reporter",
                  [&] { static_cast<void>(quorum_.run(service.replica.node())); });

  const auto certificates = [tls]() -> std::vector<monitor::CertificateExpiry> {
    if (tls == nullptr) return {};
    return {{"secureClientPort", *tls->expires_at()}};
  };
  const auto histories = [&node = service.replica.node()] {
    return monitor::Histories{node.nodes_of_other_histories().size(), node.is_left_out()};
  };

  return endpoint_.serve(
      {.why_not_ready = [&] { return service.why_not_ready(); },
       .write_metrics = [&](monitor::MetricsPage& page) { write_metrics(page, service); },
       .certificates = certificates,
       .histories = histories});
}

void ServerMonitor::write_metrics(monitor::MetricsPage& page, const Service& service) {
  constexpr Duration space_timeout = 1s;
  const monitor::Labels labels = monitor::Labels().with("directory", config_.data_directory);
  page.gauge("faultline_disk_full", "1 while a data directory refuses writes for lack of space.")
      .add(service.disk().refuses_writes(service.now()), labels);
  page.gauge("faultline_zookeeper_tree_full",
             "1 while the tree has reached maxTreeBytes, and refuses to grow.")
      .add(service.is_tree_full());

  const monitor::Labels sessions = monitor::Labels().with("limit", "maxSessions");
  page.gauge("faultline_limit_full", "1 while a limit is full, and refuses writes.")
      .add(service.are_sessions_full(), sessions);
  monitor::Metric& refusals =
      page.counter("faultline_limit_refusals_total", "Writes that a limit has refused.");
  refusals.add(service.refused_sessions, sessions);
  refusals.add(service.refused_ephemerals, monitor::Labels().with("limit", "maxEphemeralBytes"));

  if (const Result<DiskSpace> space = env_.disk.space(after(service.now(), space_timeout))) {
    page.gauge("faultline_disk_free_bytes", "Free space on the volume of a data directory.")
        .add(space->free_bytes, labels);
    page.gauge("faultline_disk_total_bytes", "Size of the volume of a data directory.")
        .add(space->total_bytes, labels);
  }

  for (const Metric& metric : metrics_of(service))
    page.gauge(metric.name, metric.help).add(metric.value);
  const std::chrono::duration<double, std::milli> latency_sum = service.traffic.latency_sum;
  page.gauge("avg_latency", "Mean milliseconds of a request since the start.")
      .add(latency_sum.count() /
           static_cast<double>(std::max<std::int64_t>(service.traffic.responded, 1)));
  page.gauge("uptime", "Milliseconds since the start.").add((service.now() - began_) / 1ms);

  const raft::Core& core = service.replica.core();
  const std::optional<raft::NodeId> leader = quorum::live_leader(core, service.now());
  page.gauge("faultline_zookeeper_state", "Always 1; the label is this server's role.")
      .add(1, monitor::Labels().with("state", leader ? mode_of(service) : "looking"));
  page.gauge("faultline_zookeeper_leader",
             "The leader of the ensemble; -1 if this server has no contact with one.")
      .add(leader ? leader->value() : -1);
  page.gauge("faultline_zookeeper_term",
             "The term of the ensemble, which grows with each election.")
      .add(core.term().value());

  page.counter("faultline_zookeeper_timed_commits_total",
               "Commits that this server has timed as the leader.")
      .add(quorum_.commit_times().count);
  page.counter("faultline_zookeeper_timed_commits_seconds_total",
               "The time that those commits took.")
      .add(std::chrono::duration<double>(quorum_.commit_times().total).count());
}

}  // namespace faultline::zookeeper
