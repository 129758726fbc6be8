// RecordSource supplies the records for `faultline consume`, either from the given partitions or
// from those assigned to a group member.
//
// A group member commits only the records that the command has printed. It commits once a second,
// before it gives up partitions, and on exit.
#pragma once

#include <optional>

#include "broker/client/consumer/group_consumer.h"
#include "cli/client/consume.h"

namespace faultline::cli {

class RecordSource {
 public:
  struct Config {
    client::ConsumerConfig consumer;
    std::optional<client::GroupConfig> group;
    // The start position. In a group, it applies only to partitions without a committed offset.
    client::Position from;
  };

  /// Requires: all arguments outlive this object.
  RecordSource(ClientSession& session, Env& env, const ConsumeOptions& options,
               const Config& config)
      : session_(session),
        env_(env),
        options_(options),
        config_(config),
        consumer_(env, config.consumer) {}

  /// Starts joining the group, or seeks to the start positions. Suspends, as poll() and finish()
  /// do.
  client::ClientResult<> begin();
  /// Polls for more records, and marks the records of the previous poll as printed.
  client::ClientResult<client::Polled> poll(std::size_t records_max);
  /// Marks the records of the last poll as not printed.
  void take_back();
  /// With --exit-at-end, returns whether all records that the partitions had at the start have been
  /// read.
  bool at_end() const;
  /// Commits, and leaves the group.
  client::ClientResult<> finish();

 private:
  client::ClientResult<std::vector<TopicPartition>> partitions();
  client::ClientResult<client::Positions> find_positions(const client::PartitionSet& partitions);
  client::ClientResult<> commit();

  // These members never change.
  ClientSession& session_;
  Env& env_;
  const ConsumeOptions& options_;
  const Config& config_;
  // These members change, and exist only in memory.
  client::Consumer consumer_;
  std::optional<client::GroupConsumer> member_;
  client::Offsets ends_;
  /// With --exit-at-end, the offset of each partition's first record that was fetched but dropped.
  client::Offsets unprinted_;
  client::Offsets committed_;
  Time next_commit_{};
};

}  // namespace faultline::cli
