// Ledger records what the clients saw, and checks the two properties of operations: no acknowledged
// write is lost, and every target keeps accepting writes. The operator tells it where a guide makes
// an exception.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/run.h"

namespace faultline::harness::operations {

/// The longest time for which a target may accept no write. A machine that loses power costs about
/// 3 s until the failover, and a client's request timeout.
inline constexpr Duration outage_max = 10s;

class Ledger {
 public:
  explicit Ledger(Run& run) : run_(run) {}

  /// Returns the value to write. Values are 0, 1, 2 and so on.
  std::int64_t begin_write(const std::string& target);
  /// `is_readable` is false for a write that the final read cannot see, such as a changed setting.
  void acknowledge(std::int64_t value, bool is_readable = true);

  /// From now on, each of `targets` must acknowledge a write at least once in every `bound`.
  void expect_service(const std::vector<std::string>& targets, Duration bound = outage_max);
  /// From now on it is enough if any of `targets` does so.
  void expect_some_service(const std::vector<std::string>& targets);
  /// Starts each bound again, because a machine has just failed. Each failover takes its own time,
  /// and the next machine can fail before a client has found the new leader.
  void allow_failover() {
    for (auto& [target, served_at] : served_at_) served_at = now();
  }
  /// Allows an outage until the next call of expect_service().
  void allow_outage() { served_at_.clear(); }
  /// Reports an outage that has exceeded its bound. Returns: whether there is none.
  bool check_service();

  /// The state of the ledger when a backup is taken.
  struct Mark {
    std::set<std::int64_t> acknowledged;
    std::int64_t next_value = 0;
  };
  /// Returns the writes that were acknowledged at least `age` ago.
  Mark mark(Duration age = {}) const;
  /// Gives up the writes that the backup need not have.
  void restore_to(const Mark& backup) { kept_ = backup.acknowledged; }
  /// Reports the writes of `expected` that are not in `read`. `where` names the cluster.
  void check_read(const Mark& expected, const std::set<std::int64_t>& read,
                  const std::string& where);

  /// Moves the operations and the metrics into the run's result.
  void conclude();

 private:
  Time now() const { return run_.since_begin(run_.world.now()); }

  Run& run_;
  std::vector<reports::Operation> writes_;  // The index of a write is its value.
  std::set<std::int64_t> kept_;             // The writes that the cluster must have.
  std::map<std::string, Time> served_at_;   // The last sign of service, by target.
  Duration bound_ = outage_max;
  bool needs_each_target_ = true;
};

}  // namespace faultline::harness::operations
