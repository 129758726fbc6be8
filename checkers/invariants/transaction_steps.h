// The fences, epochs and timeouts of one transactional id, checked each time that its coordinator
// logs a new state (KIP-98, KIP-360, KIP-890). Times are on the coordinator's own clock.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

struct TransactionalProducer {
  std::int64_t id = -1;
  std::int32_t epoch = -1;

  bool operator==(const TransactionalProducer&) const = default;
};

struct TransactionState {
  /// `empty` also stands for an id that has expired or is new.
  enum class Phase : std::uint8_t {
    empty,
    ongoing,
    prepare_commit,
    prepare_abort,
    committed,
    aborted
  };

  Phase phase = Phase::empty;
  TransactionalProducer producer{};
  TransactionalProducer previous{};  // It may repeat the request that has raised the epoch.
  Duration timeout{};
  std::vector<TopicPartition> partitions{};  // sorted
};

struct TransactionStep {
  enum class Cause : std::uint8_t { other, timer, init, add, commit, abort };

  Cause cause = Cause::other;
  TransactionalProducer sender{};
  Time now{};
  Time next_timer{};  // When the coordinator looks at its timeouts again.
  TransactionState state{};
};

class TransactionalIdWatch {
 public:
  explicit TransactionalIdWatch(std::string id, TransactionState loaded = {})
      : id_(std::move(id)), state_(std::move(loaded)) {}

  std::vector<Finding> observe(TransactionStep step);

 private:
  void check_transition(const TransactionStep& step, std::vector<Finding>& findings) const;
  void check_sender(const TransactionStep& step, std::vector<Finding>& findings) const;
  void check_timeout(const TransactionStep& step, std::vector<Finding>& findings);

  std::string id_;
  TransactionState state_;
  std::optional<Time>
      expires_at_;  // It is unknown if an earlier coordinator began the transaction.
};

}  // namespace faultline::checkers
