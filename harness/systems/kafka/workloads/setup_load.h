// The first and the last client of a run: one creates the topics before it begins, the other proves after it that the healed
// system moves again, by a write to every partition, and reads everything there is.
#pragma once

#include <string>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// How long the run's own clients, those that the scenario does not name, and its administrators wait for an answer.
inline constexpr Duration own_request_timeout = 2s;

/// Creates the scenario's topics, trying until they are there. Sets `done`.
void run_setup(Env& env, RunState& state, bool& done);

/// Deletes the topic `name`, which has this id, and makes it again, trying until it is done and the new one stands. `node` has
/// said before that it goes. Returns before that only if its process ends.
void remake_topic(Env& env, RunState& state, client::Admin& admin, const std::string& node, const std::string& name,
                  const Uuid& id);

/// How far the final reads came.
struct FinalReads {
  std::size_t written = 0;  // partitions that took a write
  std::size_t read = 0;     // partitions that were read to their end
  bool done = false;
  std::string last_error;
};

/// Writes to each of `partitions`, then reads each from its beginning to the end that ListOffsets gives, trying until it works.
/// `client` is its name, and `number` tells its records from those of the producers.
void run_final_reads(Env& env, RunState& state, const std::string& client, std::uint32_t number,
                     std::vector<TopicPartition> partitions, FinalReads& reads);

/// Creates a topic of so many replicas and deletes it again, trying until it works: proves that the metadata can be changed, and
/// that so many brokers are let in. Sets `done`.
void run_metadata_changes(Env& env, RunState& state, std::int16_t replication, bool& done);

}  // namespace faultline::harness
