// The metrics of share groups that a leader of partitions has. They are sums over all groups,
// because clients choose the number of groups. Each group's lag is in group_metrics.cc.
#include "broker/monitor/metrics.h"
#include "broker/share/manager.h"

namespace faultline {

void write_share_metrics(monitor::MetricsPage& page, Broker& broker) {
  share::Manager& shares = broker.shares();
  std::size_t partitions = 0;
  std::int64_t locked = 0;
  std::int64_t archiving = 0;
  for (const auto& [name, group] : shares.groups()) {
    for (const auto& [id, partition] : group->partitions) {
      if (partition->window() == nullptr) continue;
      ++partitions;
      for (const share::Range& range : partition->window()->ranges()) {
        if (range.state == share::RecordState::acquired) locked += range.size();
        if (range.state == share::RecordState::archiving) archiving += range.size();
      }
    }
  }

  page.gauge("faultline_share_sessions", "Share sessions.").add(shares.sessions().size());
  page.gauge("faultline_share_partitions", "Loaded pairs of a share group and a partition.")
      .add(partitions);
  page.gauge("faultline_share_locked_records", "Records that members hold.").add(locked);
  page.gauge("faultline_share_pending_dead_letters", "Records that wait for their dead letter.")
      .add(archiving);
  page.gauge("faultline_share_stopped_partitions",
             "Share-partitions whose dead letters or state cannot be written; at most 100.")
      .add(shares.stopped_queues().size());

  const share::Commons& commons = shares.commons();
  monitor::Metric& records =
      page.counter("faultline_share_records_total", "What happened to records of share groups.");
  const auto count = [&](std::string_view event, std::int64_t value) {
    records.add(value, monitor::Labels().with("event", event));
  };
  count("acquired", commons.tally.acquired);
  count("accepted", commons.tally.accepted);
  count("released", commons.tally.released);
  count("rejected", commons.tally.rejected);
  count("renewed", commons.tally.renewed);
  count("expired", commons.tally.expired);
  count("exhausted", commons.tally.exhausted);
  count("dead_lettered", commons.dead_letters);

  page.counter("faultline_share_state_retries_total", "Failed reads and writes of delivery state.")
      .add(commons.state_failures);
  page.counter("faultline_share_dead_letter_retries_total", "Failed writes of dead letters.")
      .add(commons.dead_letter_failures);
}

}  // namespace faultline
