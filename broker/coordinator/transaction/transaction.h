// Transaction is a coordinator's state for one transactional id. The state is stored as a record of
// __transaction_state in Kafka's format, so that Kafka's tools can read the topic. See
// docs/internals/formats/transaction-state.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/topic_partition.h"

namespace faultline::transaction {

/// The numeric values are those that the log stores.
enum class State : std::int8_t {
  empty,
  ongoing,
  prepare_commit,
  prepare_abort,
  complete_commit,
  complete_abort
};

/// Returns Kafka's name for the state, such as "PrepareCommit".
std::string_view name_of(State state);
/// Returns whether `name` is the name of a state, including the two states that only Kafka's
/// coordinator has.
bool is_state_name(std::string_view name);

/// A producer id and epoch, which together identify one holder of a transactional id.
struct Producer {
  std::int64_t id = -1;
  std::int16_t epoch = -1;

  bool operator==(const Producer&) const = default;
};

/// No client gets this epoch. It is reserved for the markers that fence the previous epoch.
inline constexpr std::int16_t exhausted_epoch = INT16_MAX;
inline constexpr std::size_t transactional_id_bytes_max = INT16_MAX;

struct Transaction {
  Producer producer;  // In the Prepare* states, the markers carry this producer id and epoch.
  /// The previous producer, which may retry the request that raised the epoch, or recover from a
  /// timeout (KIP-360, KIP-588).
  Producer previous;
  /// In the Prepare* states, this id replaces a producer id whose epochs are exhausted.
  std::int64_t next_producer_id = -1;
  std::int32_t timeout_ms = 0;
  State state = State::empty;
  bool bumped = false;                     // Whether the last commit or abort raised the epoch.
  std::vector<TopicPartition> partitions;  // sorted
  std::int64_t updated_ms = 0;
  std::int64_t started_ms = -1;

  bool is_prepared() const {
    return state == State::prepare_commit || state == State::prepare_abort;
  }
  bool commits() const { return state == State::prepare_commit || state == State::complete_commit; }
  /// Returns the producer id and epoch that the client must send in its requests.
  Producer holder() const {
    return next_producer_id < 0 ? producer : Producer{next_producer_id, 0};
  }

  bool operator==(const Transaction&) const = default;
};

/// Requires: the id has at most transactional_id_bytes_max bytes.
Blob encode_key(const std::string& transactional_id);
Blob encode_value(const Transaction& transaction);
/// Returns the approximate size of the record's key and value together.
std::size_t record_bytes(const std::string& transactional_id, const Transaction& transaction);
/// Errors: truncated, malformed, too_large, unsupported (a later type or version).
Result<std::string> decode_key(Bytes key);
Result<Transaction> decode_value(Bytes value);

/// Groups `partitions` by topic, as messages do, and keeps their order. `Topic` has two fields: a
/// name and a vector of indexes.
template <class Topic>
std::vector<Topic> by_topic(const std::vector<TopicPartition>& partitions) {
  std::vector<Topic> topics;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    if (i == 0 || partitions[i].topic != partitions[i - 1].topic)
      topics.push_back({partitions[i].topic, {}});
    auto& [name, indexes] = topics.back();
    indexes.push_back(partitions[i].partition);
  }
  return topics;
}

}  // namespace faultline::transaction
