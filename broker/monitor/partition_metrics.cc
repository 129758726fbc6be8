// The metrics of topics and partitions. The metadata may change at each yield, so no pointer into
// the metadata is kept across a yield.
#include <array>

#include "broker/config/effective_config.h"
#include "broker/monitor/metrics.h"

namespace faultline {
namespace {

struct TopicCounter {
  std::string_view name;
  std::uint64_t TopicMeters::* member;
  std::string_view help;
};

constexpr std::array topic_counters{
    TopicCounter{"kafka_server_brokertopicmetrics_bytesin_total", &TopicMeters::bytes_in,
                 "Bytes from producers."},
    TopicCounter{"kafka_server_brokertopicmetrics_bytesout_total", &TopicMeters::bytes_out,
                 "Bytes to consumers."},
    TopicCounter{"kafka_server_brokertopicmetrics_messagesin_total", &TopicMeters::records_in,
                 "Records from producers."},
    TopicCounter{"kafka_server_brokertopicmetrics_totalproducerequests_total",
                 &TopicMeters::produce_requests,
                 "Produce requests, once for each of their partitions."},
    TopicCounter{"kafka_server_brokertopicmetrics_failedproducerequests_total",
                 &TopicMeters::failed_produce_requests,
                 "Those of the produce requests that got an error."},
    TopicCounter{"kafka_server_brokertopicmetrics_totalfetchrequests_total",
                 &TopicMeters::fetch_requests,
                 "Fetches of consumers, once for each partition in the response."},
    TopicCounter{"kafka_server_brokertopicmetrics_failedfetchrequests_total",
                 &TopicMeters::failed_fetch_requests, "Those of the fetches that got an error."},
};

class PartitionPage {
 public:
  PartitionPage(monitor::MetricsPage& page, Broker& broker)
      : page_(page), broker_(broker), image_(broker.image()) {
    for (const TopicCounter& counter : topic_counters)
      traffic_.push_back(&page.counter(counter.name, counter.help));
  }

  void write() {
    for (auto next = image_.topics().begin(); next != image_.topics().end();) {
      const Uuid id = next->first;
      write_topic(id);
      next = image_.topics().upper_bound(id);
    }

    page_
        .gauge("kafka_controller_kafkacontroller_offlinepartitionscount",
               "Partitions without a leader.")
        .add(offline_);

    if (!broker_.config().has_broker_role()) return;
    page_.gauge("kafka_server_replicamanager_leadercount", "Partitions that are led here.")
        .add(led_);
    page_.gauge("kafka_server_replicamanager_partitioncount", "Replicas that are held here.")
        .add(held_);
    page_
        .gauge("kafka_server_replicamanager_underreplicatedpartitions",
               "Partitions led here that lack in-sync replicas.")
        .add(under_replicated_);
    page_
        .gauge("kafka_server_replicamanager_underminisrpartitioncount",
               "Partitions led here that are below min.insync.replicas.")
        .add(below_minimum_);
  }

 private:
  void write_topic(const Uuid& id) {
    const monitor::Labels labels = monitor::Labels().with("topic", image_.topic(id)->name);
    const std::int32_t min_isr = min_isr_of(defaults_, image_, image_.topic(id)->name);
    const std::int64_t held_before = held_;

    for (std::int32_t index = 0;
         const metadata::PartitionRecord* record = image_.partition(id, index); ++index) {
      const bool is_offline = record->leader == metadata::no_broker;
      const bool reports =
          is_offline ? is_active_controller(broker_) : record->leader == broker_.node_id();
      const bool holds = broker_.config().has_broker_role() &&
                         metadata::contains(record->replicas, broker_.node_id());
      if (reports && index == 0) partitions_.add(image_.topic(id)->partitions.size(), labels);
      if (reports || holds) {
        const monitor::Labels own = labels.with("partition", index);
        if (reports) write_state(*record, min_isr, own);
        if (holds) write_replica(*record, own);
      }
      maybe_yield();
    }

    // Traffic is reported only if this broker holds a replica and the topic was not deleted during
    // a yield.
    if (held_ == held_before || image_.topic(id) == nullptr) return;
    const TopicMeters& meters = broker_.meters()->topic(id);
    for (std::size_t i = 0; i < topic_counters.size(); ++i)
      traffic_[i]->add(meters.*topic_counters[i].member, labels);
  }

  void write_state(const metadata::PartitionRecord& record, std::int32_t min_isr,
                   const monitor::Labels& labels) {
    const std::size_t minimum = replication::effective_min_isr(min_isr, record.replicas.size());
    is_below_minimum_.add(record.isr.size() < minimum, labels);
    is_at_minimum_.add(record.isr.size() == minimum, labels);
    replica_count_.add(record.replicas.size(), labels);
    replicas_.add(record.replicas.size(), labels);
    in_sync_.add(record.isr.size(), labels);
    is_under_replicated_.add(is_under_replicated(record), labels);
    is_preferred_.add(record.leader == record.replicas.front(), labels);

    if (record.leader == metadata::no_broker) {
      ++offline_;
      return;
    }
    ++led_;
    if (is_under_replicated(record)) ++under_replicated_;
    if (record.isr.size() < minimum) ++below_minimum_;
  }

  void write_replica(const metadata::PartitionRecord& record, const monitor::Labels& labels) {
    ++held_;
    const Outcome<std::shared_ptr<Partition>> replica =
        broker_.replicas().partition(record.topic_id, record.partition);
    if (!replica) return;  // The replica's log is not open.
    size_.add((*replica)->log().size_bytes(), labels);
    if (record.leader != broker_.node_id() || !(*replica)->leads()) return;
    end_.add((*replica)->high_watermark(), labels);
    start_.add((*replica)->log_start_offset(), labels);
  }

  monitor::MetricsPage& page_;
  Broker& broker_;
  const metadata::ClusterImage& image_;
  const TopicConfig defaults_ = effective_broker_config(broker_.config(), image_).topic_defaults;

  std::vector<monitor::Metric*> traffic_;  // The metrics are in the order of topic_counters.
  monitor::Metric& partitions_ = page_.gauge("kafka_topic_partitions", "Partitions of a topic.");
  monitor::Metric& is_below_minimum_ =
      page_.gauge("kafka_cluster_partition_underminisr", "1 if below min.insync.replicas.");
  monitor::Metric& is_at_minimum_ =
      page_.gauge("kafka_cluster_partition_atminisr", "1 if exactly at min.insync.replicas.");
  monitor::Metric& replica_count_ =
      page_.gauge("kafka_cluster_partition_replicascount", "Replicas of a partition.");
  monitor::Metric& replicas_ =
      page_.gauge("kafka_topic_partition_replicas", "Replicas of a partition.");
  monitor::Metric& in_sync_ =
      page_.gauge("kafka_topic_partition_in_sync_replica", "In-sync replicas of a partition.");
  monitor::Metric& is_under_replicated_ =
      page_.gauge("kafka_topic_partition_under_replicated_partition",
                  "1 if the partition lacks in-sync replicas.");
  monitor::Metric& is_preferred_ =
      page_.gauge("kafka_topic_partition_leader_is_preferred", "1 if the first replica leads.");
  monitor::Metric& end_ =
      page_.gauge("kafka_topic_partition_current_offset", "The high watermark of a partition.");
  monitor::Metric& start_ =
      page_.gauge("kafka_topic_partition_oldest_offset", "The start of a partition's log.");
  monitor::Metric& size_ = page_.gauge("kafka_log_log_size", "Bytes of this broker's replica.");

  std::int64_t held_ = 0;
  std::int64_t led_ = 0;
  std::int64_t offline_ = 0;
  std::int64_t under_replicated_ = 0;
  std::int64_t below_minimum_ = 0;
};

}  // namespace

void write_partition_metrics(monitor::MetricsPage& page, Broker& broker) {
  PartitionPage(page, broker).write();
}

}  // namespace faultline
