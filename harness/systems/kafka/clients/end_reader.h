// The end reader asks each broker for the end of the logs, again and again, so that the check of
// linearizability has reads to order. Simulated runs, real runs and `faultline verify` share it.
//
// It uses no metadata. Ordinary clients follow the newest leader, but a stale end comes from a
// broker that still believes that it leads, or from one that has only just begun to.
//
// Most of its requests go to followers and are refused. So it keeps its successful reads apart, and
// adds them to the history after the run. The metrics of the clients are taken before that.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/config.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "runtime/env.h"

namespace faultline::harness {

inline constexpr std::string_view end_reader_name = "end-reader";

class EndReader {
 public:
  struct Options {
    client::ClusterConfig cluster;
    std::map<std::int32_t, Endpoint> brokers;
    std::vector<TopicPartition> partitions;
    /// The partitions whose last record it also fetches now and then. They must have neither
    /// transactions nor compaction, because the record is read without their rules.
    std::vector<TopicPartition> fetched;
    Duration mean_pause{};  // Between two requests to one broker.
    /// Returns the highest epoch in which a broker has led the partition so far. May be null.
    std::function<std::int32_t(const TopicPartition&)> newest_epoch{};
  };

  /// The answer of one broker to ListOffsets.
  struct Answer {
    std::uint32_t operation = 0;  // Its index in the history.
    std::int32_t broker = 0;
    std::int32_t leader_epoch = 0;
    /// With Options::newest_epoch: a later epoch had begun before the request was sent. Without it:
    /// a later epoch was seen at some time of the run, or the answer named no epoch.
    bool may_be_deposed = false;
  };

  /// `history` outlives this object.
  explicit EndReader(WorkloadState& history) : history_(history) {}

  /// Suspends until the fiber is cancelled.
  void run(Env& env, const Options& options);
  std::size_t read_count() const { return reads_.size(); }
  /// Inserts the reads between the events of `history`, which changes the indices of its
  /// operations. `zero` is the time from which `history` counts. Returns: the answers in order.
  std::vector<Answer> add_to(checkers::LogHistory& history, Time zero) const;

 private:
  class Asker;

  /// A point in the history's order.
  struct Moment {
    std::uint32_t events = 0;    // The number of events of the other clients before it.
    std::uint64_t sequence = 0;  // Orders the moments between two such events.
    Time at{};
  };
  struct Read {
    Moment invoked;
    Moment completed;
    std::int32_t broker = 0;
    /// For ListOffsets, the offset is the end. For Fetch, this is the last record returned.
    checkers::LogRecord record;
    bool is_fetch = false;
    std::int32_t leader_epoch = -1;
    std::int32_t newest_epoch = -1;  // At the invocation, if it is known.
  };

  Moment now();
  std::vector<Read> reads_for(const checkers::LogHistory& history) const;

  WorkloadState& history_;
  std::uint64_t moments_ = 0;
  std::vector<Read> reads_;
  bool knows_epochs_ = false;
};

}  // namespace faultline::harness
