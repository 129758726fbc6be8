#include "harness/systems/kafka/assess/remedies.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>

#include "harness/systems/kafka/assess/model.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness::assess {
namespace {

using enum Scope;

constexpr int changes_max = 4;           // in one remedy
constexpr std::uint64_t cost_seeds = 3;  // of each row
// An outage counts as longer if it has grown by this and by a quarter. Less is the spread between runs.
constexpr std::int64_t longer_by_ms = 2000;

const Key rack_key{broker, "broker.rack"};
const Key commit_order_key{consumer, "--commit"};

// The candidates of one cell. Of remedies with equally many changes the one with the earlier candidates wins, so the cheap ones
// come first.
class Candidates {
 public:
  Candidates(const Setup& setup, const StandardFault& fault) : setup_(setup), fault_(fault), model_(*model_of(setup)) {}

  std::vector<Change> against(Column column) && {
    switch (column) {
      case Column::lost: against_loss(); break;
      case Column::duplicated: for_idempotence(); break;
      case Column::reordered:
        for_idempotence();
        add(producer, "max.in.flight.requests.per.connection", "1");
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
    if (setup_.text(scope, name) != value) changes_.push_back({{scope, std::move(name)}, std::move(value), needs});
  }
  // For a setting whose default is the recommended value.
  void restore(Scope scope, std::string name, std::string value) {
    if (setup_.text(scope, name)) add(scope, std::move(name), std::move(value));
  }
  void lower(Scope scope, std::string name, std::int64_t value) {
    if (setup_.number(scope, name).value_or(INT64_MAX) > value) add(scope, std::move(name), std::to_string(value));
  }

  void for_replication() {
    if (replicas() < usual_replicas()) add(topic, "replication.factor", std::to_string(usual_replicas()));
    if (setup_.number(broker, "offsets.topic.replication.factor").value_or(INT64_MAX) < usual_replicas())
      add(broker, "offsets.topic.replication.factor", std::to_string(usual_replicas()));
    if (fault_.shape == StandardFault::Shape::rack && setup_.racks < usual_replicas())
      changes_.push_back({rack_key, fmt::format("one of {} racks", usual_replicas()), "and reassign the partitions"});
  }

  void for_idempotence() {
    restore(producer, "acks", "all");
    if (setup_.librdkafka.contains(producer) || setup_.text(producer, "enable.idempotence"))
      add(producer, "enable.idempotence", "true");
    if (setup_.number(producer, "retries") == 0) add(producer, "retries", std::to_string(INT32_MAX));
    if (setup_.number(producer, "max.in.flight.requests.per.connection") > 5)
      add(producer, "max.in.flight.requests.per.connection", "5");
    // After a loss in the log, an idempotent producer begins a new epoch and may write a batch again.
    if (!fault_.allows_failover()) for_durability();
  }

  void for_durability() {
    if (min_insync_replicas(model_, topic_name) < 2 && setup_.brokers > 2) add(topic, "min.insync.replicas", "2");
    if (!syncs(model_, topic_name)) add(topic, "flush.messages", "1");
  }

  void for_late_commits() {
    const std::optional<CommitMode> mode = spec_of(model_).groups.front().commit;
    if (mode == CommitMode::before) changes_.push_back({commit_order_key, "after", "commit after processing"});
    if (mode == CommitMode::background)
      add(consumer, "enable.auto.offset.store", "false", "and store each offset after processing");
  }

  void against_loss() {
    for_idempotence();
    for_replication();
    if (fault_.allows_failover()) for_durability();
    if (topic_setting(model_, topic_name, "unclean.leader.election.enable", "unclean.leader.election.enable", "") == "true")
      add(topic, "unclean.leader.election.enable", "false");
    for_late_commits();
    add(consumer, "auto.offset.reset", "earliest");
    // Unlike the setting of the topic, this one also holds for the group's offsets.
    add(broker, "log.flush.interval.messages", "1");
  }

  void against_redelivery() {
    for_replication();
    if (setup_.number(consumer, "max.poll.interval.ms").value_or(INT64_MAX) < 300'000)
      add(consumer, "max.poll.interval.ms", "300000");
    if (setup_.number(consumer, "session.timeout.ms").value_or(INT64_MAX) < 45'000) add(consumer, "session.timeout.ms", "45000");
    add(consumer, "enable.auto.commit", "false", "and commit each poll after processing it");
    if (!setup_.librdkafka.contains(consumer)) lower(consumer, "request.timeout.ms", 10'000);
    if (setup_.librdkafka.contains(consumer)) lower(consumer, "socket.timeout.ms", 10'000);
    if (fault_.allows_failover()) return;
    restore(producer, "acks", "all");
    add(broker, "log.flush.interval.messages", "1");
  }

  void for_retries() {
    restore(producer, "retries", std::to_string(INT32_MAX));
    if (setup_.number(producer, "delivery.timeout.ms").value_or(INT64_MAX) < 120'000)
      add(producer, "delivery.timeout.ms", "120000");
    if (setup_.text(producer, "enable.idempotence") == "false") add(producer, "enable.idempotence", "true");
  }

  // A minimum of one would trade the outage for a loss, and is not offered.
  void for_failover() {
    for_replication();
    if (min_insync_replicas(model_, topic_name) > 2) add(topic, "min.insync.replicas", "2");
    if (setup_.number(broker, "min.insync.replicas") > 2) add(broker, "min.insync.replicas", "2");
    restore(broker, "controlled.shutdown.enable", "true");
  }

  void for_short_timeouts(bool of_reads) {
    for (const Scope client : {producer, consumer}) {
      if (client == consumer && !of_reads) continue;
      lower(client, setup_.librdkafka.contains(client) ? "socket.timeout.ms" : "request.timeout.ms", 5000);
      // An isolated leader goes on answering, so that no error makes its clients ask who leads.
      if (fault_.kind == FaultKind::partition) lower(client, "metadata.max.age.ms", 5000);
    }
    const bool is_classic = setup_.text(consumer, "group.protocol") != "consumer";
    if (of_reads)
      lower(is_classic ? consumer : broker, is_classic ? "session.timeout.ms" : "group.consumer.session.timeout.ms", 10'000);
    lower(broker, "broker.session.timeout.ms", 5000);
  }

  const Setup& setup_;
  const StandardFault& fault_;
  const Scenario model_;
  std::vector<Change> changes_;
};

// The combinations of `size` candidates that Kafka would accept. Those of early candidates come first.
std::vector<std::vector<Change>> combinations(const Setup& setup, const std::vector<Change>& candidates, int size) {
  std::vector<std::vector<Change>> all;
  for (unsigned mask = 1; mask < 1u << candidates.size(); ++mask) {
    if (std::popcount(mask) != size) continue;
    std::vector<Change> changes;
    for (std::size_t i = 0; i < candidates.size(); ++i) {
      if ((mask >> i & 1) != 0) changes.push_back(candidates[i]);
    }
    if (model_of(with_changes(setup, changes))) all.push_back(std::move(changes));
  }
  return all;
}

class RemedySearch {
 public:
  RemedySearch(Runs& runs, const Setup& setup, const FaultRow& row, Column column, const Standard& standard)
      : runs_(runs), setup_(setup), row_(row), column_(column), standard_(standard), hard_seeds_{row.worst(column).seed} {}

  Result<std::vector<Change>> run() {
    const std::vector<Change> candidates = Candidates(setup_, *row_.fault).against(column_);
    for (int size = 1; size <= changes_max; ++size) {
      const std::vector<std::vector<Change>> remedies = combinations(setup_, candidates, size);
      // The first run of each is made now, so that all workers have something to do.
      std::vector<PlannedRun> first_runs;
      for (const std::vector<Change>& changes : remedies)
        first_runs.push_back({with_changes(setup_, changes), row_.fault, hard_seeds_.front()});
      TRY(runs_.measure(first_runs));
      for (const std::vector<Change>& changes : remedies) {
        if (TRY(holds(with_changes(setup_, changes)))) return changes;
      }
    }
    return std::vector<Change>();
  }

 private:
  bool is_mended(const Measured& run) const {
    const auto is_fine = [&](Column other) {
      const bool must_be_fine =
          other == column_ || (!is_outage(other) && other != Column::redelivered && !standard_.is_bad(row_, other));
      return !must_be_fine || run[other] <= standard_.bound(*row_.fault, other);
    };
    return run.trouble.empty() && std::ranges::all_of(all_columns, is_fine);
  }

  // The seeds that have refuted an earlier remedy come first, one at a time.
  Result<bool> holds(const Setup& changed) {
    for (const std::uint64_t seed : hard_seeds_) {
      if (!is_mended(TRY(runs_.measure(std::array{PlannedRun{changed, row_.fault, seed}})).front())) return false;
    }
    for (const std::uint64_t last : {row_.runs.size(), 2 * row_.runs.size()}) {
      const std::vector<FaultRow> again = TRY(measure_rows(runs_, changed, std::span(&row_.fault, 1), last));
      const auto refuted = std::ranges::find_if(again.front().runs, [&](const Measured& run) { return !is_mended(run); });
      if (refuted == again.front().runs.end()) continue;
      hard_seeds_.push_back(refuted->seed);
      return false;
    }
    return true;
  }

  Runs& runs_;
  const Setup& setup_;
  const FaultRow& row_;
  const Column column_;
  const Standard& standard_;
  std::vector<std::uint64_t> hard_seeds_;
};

double in_thousands(std::int64_t count) { return static_cast<double>(count) / 1000; }

}  // namespace

std::string to_string(const Change& change) {
  if (change.key == commit_order_key) return std::string(change.needs) + " (consumer)";
  return fmt::format("{}={} ({}{}{})", change.key.name, change.value, to_string(change.key.scope),
                     change.needs.empty() ? "" : ", ", change.needs);
}

Setup with_changes(Setup setup, std::span<const Change> changes) {
  for (const Change& change : changes) {
    if (change.key == rack_key) {
      setup.racks = std::min<std::int64_t>(setup.brokers, 3);
    } else if (change.key == commit_order_key) {
      setup.commits_first = false;
    } else {
      setup.values[change.key] = change.value;
    }
  }
  return setup;
}

Result<std::vector<Change>> find_remedy(Runs& runs, const Setup& setup, const FaultRow& row, Column column,
                                        const Standard& standard) {
  return RemedySearch(runs, setup, row, column, standard).run();
}

Result<std::vector<std::string>> costs_of(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                                          std::span<const Change> changes) {
  std::vector<const StandardFault*> faults;
  for (const FaultRow& row : table) faults.push_back(row.fault);
  const std::uint64_t seeds = std::min<std::uint64_t>(cost_seeds, table.front().runs.size());
  const std::vector<FaultRow> before = TRY(measure_rows(runs, setup, faults, seeds));
  const std::vector<FaultRow> after = TRY(measure_rows(runs, with_changes(setup, changes), faults, seeds));
  std::multimap<std::int64_t, std::string, std::greater<>> costs;  // new harm first, then by the added outage
  for (std::size_t i = 0; i < table.size(); ++i) {
    const std::string_view title = table[i].fault->title;
    for (const Column column : all_columns) {
      // Under a fault that the user's own runs show to vary, one unlucky seed is no cost.
      const std::int64_t was = std::max(before[i].median(column), table[i].median(column));
      const std::int64_t is = after[i].median(column);
      if (!is_outage(column) && is > 0 && table[i].worst(column)[column] == 0)
        costs.emplace(INT64_MAX, fmt::format("{}: {} {} in place of none", title, is, to_string(column)));
      if (is_outage(column) && is > was + std::max(longer_by_ms, was / 4)) {
        costs.emplace(is - was, fmt::format("{}: {} for {:.0f} s in place of {:.0f} s", title, to_string(column),
                                            in_thousands(is), in_thousands(was)));
      }
    }
  }
  std::vector<std::string> phrases;
  for (const auto& [weight, phrase] : costs) phrases.push_back(phrase);
  if (phrases.empty()) phrases.emplace_back("no outage gets longer");
  const std::int64_t was = before.front().runs.front().latency_us;
  const std::int64_t is = after.front().runs.front().latency_us;
  if (is > was + was / 20)
    phrases.push_back(fmt::format("a send takes {:.1f} ms in place of {:.1f} ms", in_thousands(is), in_thousands(was)));
  return phrases;
}

}  // namespace faultline::harness::assess
