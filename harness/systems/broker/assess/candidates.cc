#include "harness/systems/broker/assess/candidates.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/broker/assess/model.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness::assess {
namespace {

using enum Scope;

class Candidates {
 public:
  Candidates(const Setup& setup, const StandardFault& fault)
      : setup_(setup), fault_(fault), model_(*model_of(setup)) {}

  std::vector<Change> against(Column column) && {
    switch (column) {
      case Column::lost: against_loss(); break;
      case Column::duplicated:
      case Column::reordered:
        for_idempotence();
        // After a loss in the log, an idempotent producer begins a new epoch and may write a batch
        // again.
        for_replication();
        for_clean_elections();
        for_durability();
        break;
      case Column::redelivered: against_redelivery(); break;
      case Column::failed:
        for_retries();
        for_failover();
        break;
      case Column::no_writes:
      case Column::no_reads: for_failover(); for_short_timeouts(column == Column::no_reads);
    }
    return std::move(changes_);
  }

 private:
  std::int64_t replicas() const { return replication_of(model_, spec_of(model_).topics.front()); }
  std::int64_t usual_replicas() const { return std::min<std::int64_t>(setup_.brokers, 3); }

  void add(Scope scope, std::string name, std::string value, std::string_view needs = {}) {
    const Key key{scope, std::move(name)};
    const bool is_new = setup_.text(scope, key.name) != value &&
                        std::ranges::count(changes_, key, &Change::key) == 0;
    if (is_new) changes_.push_back({key, std::move(value), needs});
  }
  // Proposes `value` only if the user has stated the setting, because its default is already the
  // recommended value.
  void restore(Scope scope, std::string name, std::string value) {
    if (setup_.text(scope, name)) add(scope, std::move(name), std::move(value));
  }
  void lower(Scope scope, std::string name, std::int64_t value) {
    if (setup_.number(scope, name).value_or(INT64_MAX) > value)
      add(scope, std::move(name), std::to_string(value));
  }

  void for_replication() {
    const bool is_brokers_default = setup_.text(broker, "default.replication.factor") &&
                                    !setup_.text(topic, "replication.factor");
    if (replicas() < usual_replicas() && is_brokers_default) {
      add(broker, "default.replication.factor", std::to_string(usual_replicas()),
          "and reassign the partitions that exist");
    } else if (replicas() < usual_replicas()) {
      add(topic, "replication.factor", std::to_string(usual_replicas()));
    }

    if (setup_.number(broker, "offsets.topic.replication.factor").value_or(INT64_MAX) <
        usual_replicas())
      add(broker, "offsets.topic.replication.factor", std::to_string(usual_replicas()));
    if (fault_.shape == StandardFault::Shape::rack && setup_.racks < usual_replicas())
      changes_.push_back({rack_key, fmt::format("one of {} racks", usual_replicas()),
                          "and reassign the partitions"});
  }

  void for_idempotence() {
    restore(producer, "acks", "all");
    if (setup_.librdkafka.contains(producer) || setup_.text(producer, "enable.idempotence"))
      add(producer, "enable.idempotence", "true");
    if (setup_.number(producer, "retries") == 0)
      add(producer, "retries", std::to_string(INT32_MAX));
    if (setup_.number(producer, "max.in.flight.requests.per.connection") > 5)
      add(producer, "max.in.flight.requests.per.connection", "5");
  }

  // The broker setting also applies to the offsets topic.
  void for_clean_elections() {
    restore(broker, "unclean.leader.election.enable", "false");
    restore(topic, "unclean.leader.election.enable", "false");
  }

  void for_durability() {
    if (min_insync_replicas(model_, topic_name) < 2 && setup_.brokers > 2)
      add(topic, "min.insync.replicas", "2");
    if (!syncs(model_, topic_name)) add(topic, "flush.messages", "1");
  }

  void for_late_commits() {
    const std::optional<CommitMode> mode = spec_of(model_).groups.front().commit;
    if (mode == CommitMode::before)
      changes_.push_back({commit_order_key, "after", "commit after processing"});
    if (mode == CommitMode::background)
      add(consumer, "enable.auto.offset.store", "false", "and store each offset after processing");
  }

  void against_loss() {
    for_idempotence();
    for_replication();
    for_clean_elections();
    for_durability();
    for_late_commits();
    add(consumer, "auto.offset.reset", "earliest");
    // Unlike the topic setting, this broker setting also applies to the group's offsets.
    add(broker, "log.flush.interval.messages", "1");
  }

  void against_redelivery() {
    for_replication();
    if (setup_.number(consumer, "max.poll.interval.ms").value_or(INT64_MAX) < 300'000)
      add(consumer, "max.poll.interval.ms", "300000");
    if (setup_.number(consumer, "session.timeout.ms").value_or(INT64_MAX) < 45'000)
      add(consumer, "session.timeout.ms", "45000");
    add(consumer, "enable.auto.commit", "false", "and commit each poll after processing it");
    if (!setup_.librdkafka.contains(consumer)) lower(consumer, "request.timeout.ms", 10'000);
    if (setup_.librdkafka.contains(consumer)) lower(consumer, "socket.timeout.ms", 10'000);

    if (fault_.allows_failover()) return;
    restore(producer, "acks", "all");
    for_clean_elections();
    add(broker, "log.flush.interval.messages", "1");
  }

  void for_retries() {
    restore(producer, "retries", std::to_string(INT32_MAX));
    if (setup_.number(producer, "delivery.timeout.ms").value_or(INT64_MAX) < 120'000)
      add(producer, "delivery.timeout.ms", "120000");
    for_idempotence();
  }

  // min.insync.replicas=1 is not proposed, because it would replace the outage with data loss.
  void for_failover() {
    for_replication();
    if (setup_.number(topic, "min.insync.replicas") > 2) add(topic, "min.insync.replicas", "2");
    if (setup_.number(broker, "min.insync.replicas") > 2) add(broker, "min.insync.replicas", "2");
    restore(broker, "controlled.shutdown.enable", "true");
  }

  void for_short_timeouts(bool includes_reads) {
    for (const Scope client : {producer, consumer}) {
      if (client == consumer && !includes_reads) continue;
      lower(client, setup_.librdkafka.contains(client) ? "socket.timeout.ms" : "request.timeout.ms",
            5000);
      // An isolated leader keeps responding, so its clients get no error that would make them
      // refresh their metadata.
      if (fault_.has_step(FaultKind::partition)) lower(client, "metadata.max.age.ms", 5000);
    }

    const bool is_classic = setup_.text(consumer, "group.protocol") != "consumer";
    if (includes_reads)
      lower(is_classic ? consumer : broker,
            is_classic ? "session.timeout.ms" : "group.consumer.session.timeout.ms", 10'000);
    lower(broker, "broker.session.timeout.ms", 5000);
  }

  const Setup& setup_;
  const StandardFault& fault_;
  const Scenario model_;
  std::vector<Change> changes_;
};

}  // namespace

std::vector<Change> candidates_against(const Setup& setup, const StandardFault& fault,
                                       Column column) {
  return Candidates(setup, fault).against(column);
}

}  // namespace faultline::harness::assess
