#include "harness/systems/broker/assess/risks.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/faults/words.h"

namespace faultline::harness::assess {
namespace {

using enum Scope;

class RiskFinder {
 public:
  explicit RiskFinder(const Setup& setup) : setup_(setup) {}

  std::vector<Risk> find() && {
    check_servers();
    check_internal_topics();
    check_elections();
    check_retention();
    check_clients();
    return std::move(risks_);
  }

 private:
  /// Requires: the setting is stated.
  void add(Scope scope, const std::string& name, std::string_view consequence,
           const std::string& better) {
    risks_.push_back({fmt::format("{}={}: {}", name, *setup_.text(scope, name), consequence),
                      Change{{scope, name}, better}});
  }
  void warn_of_value(Scope scope, const std::string& name, std::string_view value,
                     std::string_view consequence, const std::string& better) {
    if (setup_.text(scope, name) == value) add(scope, name, consequence, better);
  }
  /// A negative number means "no limit".
  void warn_below(Scope scope, const std::string& name, std::int64_t least,
                  std::string_view consequence, std::int64_t better) {
    const std::int64_t value = setup_.number(scope, name).value_or(-1);
    if (value >= 0 && value < least) add(scope, name, consequence, std::to_string(better));
  }
  void warn_above(Scope scope, const std::string& name, std::int64_t most,
                  std::string_view consequence, std::int64_t better) {
    if (setup_.number(scope, name) > most) add(scope, name, consequence, std::to_string(better));
  }

  void check_servers() {
    if (setup_.brokers < 3) {
      risks_.push_back(
          {counted(setup_.brokers, "broker") +
               ": three are needed to keep two copies of each record while one is down",
           {}});
    } else if (setup_.controllers == 1 || setup_.controllers == 2) {
      risks_.push_back({fmt::format("{}: while one is down, no partition gets a new leader. Put "
                                    "three into controller.quorum.voters",
                                    counted(setup_.controllers, "controller")),
                        {}});
    }

    if (setup_.has_ephemeral_storage)
      risks_.push_back(
          {"ephemeral storage: a broker loses its records with its pod. Give it a persistent "
           "volume",
           {}});
    if (setup_.text(broker, "log.dirs"))
      risks_.push_back(
          {"log.dirs is in /tmp, which many systems empty at a restart. Choose another directory",
           {}});
    if (setup_.brokers > 1 && setup_.number(broker, "default.replication.factor").value_or(1) < 2)
      warn_of_value(broker, "auto.create.topics.enable", "true",
                    "an auto-created topic has one replica", "false");
  }

  void check_internal_topics() {
    const std::int64_t usual = std::min<std::int64_t>(setup_.brokers, 3);
    warn_below(broker, "offsets.topic.replication.factor", usual,
               "groups stop, or lose their offsets, after fewer broker failures than your topic",
               usual);
    warn_below(
        broker, "transaction.state.log.replication.factor", usual,
        "transactions stop, or lose their state, after fewer broker failures than your topic",
        usual);
    if (usual < 3) {
      if (!setup_.has_broker_settings ||
          setup_.number(broker, "offsets.topic.replication.factor").value_or(3) <= usual)
        return;
      risks_.push_back(
          {"offsets.topic.replication.factor is greater than the number of brokers, so no group "
           "can start",
           Change{{broker, "offsets.topic.replication.factor"}, std::to_string(usual)}});
      return;
    }

    const std::int64_t replicas = std::max(
        setup_.number(broker, "transaction.state.log.replication.factor").value_or(3), usual);
    warn_below(broker, "transaction.state.log.min.isr", 2,
               "the decision on a transaction may be on one broker only", 2);
    warn_above(broker, "transaction.state.log.min.isr", replicas - 1,
               "transactions stop whenever one broker restarts", 2);
  }

  void check_elections() {
    for (const Scope scope : {broker, topic})
      warn_of_value(scope, "unclean.leader.election.enable", "true",
                    "a replica that lacks acknowledged records may become the leader", "false");
    warn_of_value(
        broker, "auto.leader.rebalance.enable", "false",
        "after restarts a few brokers lead all partitions, until you elect the preferred leaders",
        "true");
    warn_above(broker, "replica.lag.time.max.ms", 60'000,
               "one slow follower holds up writes with acks=all for this long", 30'000);
    warn_below(broker, "replica.lag.time.max.ms", 5000,
               "a short pause takes a follower out of the in-sync replicas", 30'000);
    warn_above(broker, "broker.session.timeout.ms", 30'000,
               "the partitions of a dead broker have no leader for this long", 9000);
  }

  void check_retention() {
    constexpr std::int64_t day_minutes = 24 * 60;
    constexpr std::int64_t week_minutes = 7 * day_minutes;
    constexpr std::string_view deletes =
        "records are deleted, read or not, if a consumer is away for this long";
    warn_below(topic, "retention.ms", day_minutes * 60'000, deletes, week_minutes * 60'000);
    warn_below(broker, "log.retention.ms", day_minutes * 60'000, deletes, week_minutes * 60'000);
    warn_below(broker, "log.retention.minutes", day_minutes, deletes, week_minutes);
    warn_below(broker, "log.retention.hours", day_minutes / 60, deletes, week_minutes / 60);
    warn_below(broker, "offsets.retention.minutes", day_minutes,
               "a group that is empty for this long loses its offsets", week_minutes);

    // Users choose these settings deliberately, so no other value is recommended.
    for (const Key& key : {Key{broker, "log.retention.bytes"}, Key{topic, "retention.bytes"}}) {
      if (setup_.number(key.scope, key.name) >= 0)
        risks_.push_back({key.name + " is set: a consumer that falls this far behind loses "
                                     "records. Watch the lag, or set it to -1",
                          {}});
    }
    for (const Key& key : {Key{broker, "log.cleanup.policy"}, Key{topic, "cleanup.policy"}}) {
      if (setup_.text(key.scope, key.name) == "compact")
        risks_.push_back({key.name + "=compact: a consumer may see only the last record of each "
                                     "key. If every record matters, set it to delete",
                          {}});
    }
  }

  void check_clients() {
    const std::int64_t delivery = setup_.number(producer, "delivery.timeout.ms").value_or(120'000);
    warn_below(broker, "producer.id.expiration.ms", delivery,
               "a broker forgets a producer that still retries, and writes its batch twice",
               86'400'000);
    const bool lacks_idempotence = setup_.text(producer, "enable.idempotence") == "false";
    if (lacks_idempotence && setup_.number(producer, "retries") != 0)
      warn_above(producer, "max.in.flight.requests.per.connection", 1,
                 "without idempotence, a retried batch can follow a later one", 1);
    warn_below(producer, "max.block.ms", 10'000,
               "send() fails during a failover if it needs metadata or memory", 60'000);
    warn_of_value(producer, "partitioner.ignore.keys", "true",
                  "the records of one key go to any partition, and lose their order", "false");
    warn_of_value(consumer, "auto.offset.reset", "latest",
                  "a group that is new, or has lost its offsets, skips the existing records",
                  "earliest");
    warn_of_value(consumer, "isolation.level", "read_uncommitted",
                  "the consumer also gets the records of aborted transactions", "read_committed");
    warn_below(consumer, "max.poll.interval.ms", 30'000,
               "after one slow poll the consumer leaves its group, and its records are redelivered",
               300'000);
  }

  const Setup& setup_;
  std::vector<Risk> risks_;
};

}  // namespace

std::vector<Risk> risks_of(const Setup& setup) { return RiskFinder(setup).find(); }

}  // namespace faultline::harness::assess
