// The metrics of a broker or controller, read from its state for each scrape.
// docs/guides/servers/monitor.md lists them.
//
// The metric names follow kafka_exporter and Strimzi's rules for Kafka's metrics. kafka_exporter is
// one process per cluster, while here every node is scraped. To keep sums over all nodes correct,
// exactly one node reports each cluster-wide metric:
//
//   a partition                         its leader; the active controller while it has none
//   the number of a topic's partitions  the node that reports partition 0
//   a group's offsets and lag           the group's coordinator
//   counts of brokers and elections     the active controller; other nodes report 0
//
// All functions require that Broker::meters() is not null. They yield, so a page is not an atomic
// snapshot.
#pragma once

#include "broker/monitor/cluster_reporter.h"
#include "broker/node/broker.h"
#include "monitor/metrics_page.h"
#include "monitor/recent.h"
#include "quorum/node/reporter.h"

namespace faultline {

/// Writes the metrics that have no topic (node_metrics.cc). It keeps the readings of earlier
/// scrapes to compute averages.
class NodeMetrics {
 public:
  explicit NodeMetrics(Env& env);

  /// Suspends for at most a second per data directory to query the disk space.
  void write(monitor::MetricsPage& page, Broker& broker, const ChangeCounts& changes,
             const quorum::CommitTimes& commits);

 private:
  void write_idle_share(monitor::MetricsPage& page);

  Env& env_;
  const Time began_;
  monitor::RecentRatio busy_share_;
  monitor::RecentRatio commit_latency_;
};

/// Writes the metrics of topics and partitions (partition_metrics.cc).
void write_partition_metrics(monitor::MetricsPage& page, Broker& broker);

/// Writes the committed offsets and the lag of the groups that this broker coordinates
/// (group_metrics.cc). Suspends for at most two seconds to ask the leaders for their high
/// watermarks. If a partition's leader does not respond, the page omits the partition's lag.
/// Requires: this node has the broker role.
void write_group_metrics(monitor::MetricsPage& page, Broker& broker, Env& env);

/// Writes the sessions, locks and deliveries of share groups (share_metrics.cc).
/// Requires: this node has the broker role.
void write_share_metrics(monitor::MetricsPage& page, Broker& broker);

}  // namespace faultline
