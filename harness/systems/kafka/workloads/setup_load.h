// The harness's own clients that several parts of a run use: one that makes a topic again, and two
// that prove that a healed cluster makes progress. final_reads.cc has those of the final reads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Deletes and recreates the topic `name`, which has this id. Retries until the new topic is
/// established. `node` must have announced the deletion. Returns early only if its process ends.
void remake_topic(Env& env, RunState& state, client::Admin& admin, const std::string& node,
                  const std::string& name, const Uuid& id);

/// The progress of the final reads.
struct FinalReads {
  std::size_t written = 0;               // The number of partitions that accepted a write.
  std::size_t read = 0;                  // The number of partitions that were read to their end.
  std::set<TopicPartition> read_to_end;  // After all clients had ended. Their log starts are known.
  bool done = false;
  std::string last_error;
  /// The time of the attempts that have succeeded, and of the current one as far as it has come.
  /// It grows with the size of the scenario, so it does not count towards a bound on liveness.
  Duration own_time{};
};

/// Runs the world until the reads are done. Returns false if their failed attempts, and one that
/// does not get on, have taken the time up to `deadline`.
bool await_final_reads(Run& run, const FinalReads& reads, Time deadline);

/// Returns when the replicas must have converged after final reads that had to end at `deadline`.
/// They have had that time too, but always get enough for the last write.
Time deadline_after_reads(const RunState& state, const FinalReads& reads, Time deadline);

/// Writes to each of `partitions`, then reads each from its beginning to the end that ListOffsets
/// gives, trying until it works. `client` is the client's name, and `number` distinguishes its
/// records from the producers' records.
void run_final_reads(Env& env, RunState& state, const std::string& client, std::uint32_t number,
                     const std::vector<TopicPartition>& partitions, FinalReads& reads);

/// Creates a topic with `replication` replicas and deletes it again, retrying until that works.
/// This proves that the metadata can be changed, and that this many brokers are unfenced. Sets
/// `done`.
void run_metadata_changes(Env& env, RunState& state, std::int16_t replication, bool& done);

}  // namespace faultline::harness
