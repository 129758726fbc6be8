// Encodes a Transaction. Tags 0 and 10000 have the producer id and epoch before the last rise, as
// long as their holder may repeat its request. Tag 1 has the producer id that takes over when the
// markers use up epoch 32767, and tag 2 is 2 if the ending has raised the epoch.
#include "broker/coordinator/transaction/transaction.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/sort.h"
#include "broker/metadata/topic_name.h"
#include "codec/tables.h"

namespace faultline::transaction {
namespace {

using codec::field;
using codec::tagged;

constexpr std::array<std::string_view, 8> state_names{
    "Empty",          "Ongoing",       "PrepareCommit", "PrepareAbort",
    "CompleteCommit", "CompleteAbort", "Dead",          "PrepareEpochFence"};

constexpr std::int16_t key_type = 0;
constexpr codec::Version flexible_value = 1;
constexpr std::int16_t version_with_bumps = 2;

struct LogValue {
  struct Topic {
    std::string topic;
    std::vector<std::int32_t> partition_ids;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic", &Self::topic), field("partition_ids", &Self::partition_ids));
    }
  };

  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::int32_t timeout_ms = 0;
  std::int8_t status = 0;
  std::optional<std::vector<Topic>> partitions{};
  std::int64_t last_update_ms = 0;
  std::int64_t start_ms = 0;
  std::int64_t previous_producer_id = -1;
  std::int64_t next_producer_id = -1;
  std::int16_t client_transaction_version = 0;
  std::int16_t previous_producer_epoch = -1;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("producer_id", &Self::producer_id), field("producer_epoch", &Self::producer_epoch),
        field("timeout_ms", &Self::timeout_ms), field("status", &Self::status),
        field("partitions", &Self::partitions), field("last_update_ms", &Self::last_update_ms),
        field("start_ms", &Self::start_ms),
        field("previous_producer_id", &Self::previous_producer_id, tagged(0, flexible_value)),
        field("next_producer_id", &Self::next_producer_id, tagged(1, flexible_value)),
        field("client_transaction_version", &Self::client_transaction_version,
              tagged(2, flexible_value)),
        field("previous_producer_epoch", &Self::previous_producer_epoch,
              tagged(codec::own_tags, flexible_value)));
  }
};

Result<std::vector<TopicPartition>> partitions_of(const LogValue& value) {
  std::vector<TopicPartition> partitions;
  if (!value.partitions || value.status == static_cast<std::int8_t>(State::empty))
    return partitions;
  for (const LogValue::Topic& topic : *value.partitions) {
    if (!metadata::check_topic_name(topic.topic))
      return Error(Errc::malformed, "the name of a topic");
    for (const std::int32_t index : topic.partition_ids) partitions.push_back({topic.topic, index});
  }
  sort_range(partitions);
  return partitions;
}

}  // namespace

std::string_view name_of(State state) { return state_names[static_cast<std::uint8_t>(state)]; }

bool is_state_name(std::string_view name) { return std::ranges::count(state_names, name) > 0; }

Blob encode_key(const std::string& transactional_id) {
  codec::Encoder encoder;
  encoder.integer(key_type);
  codec::write(encoder, transactional_id, {/*version=*/0, /*flexible=*/false});
  return std::move(encoder).finish_blob();
}

Result<std::string> decode_key(Bytes key) {
  codec::Reader reader(Slice::copy_of(key));
  std::int16_t type = 0;
  if (!reader.integer(type)) return reader.error();
  if (type != key_type) return Error(Errc::unsupported, "a key of type " + std::to_string(type));
  std::string transactional_id;
  if (!codec::read(reader, transactional_id, {/*version=*/0, /*flexible=*/false}))
    return reader.error();
  return transactional_id;
}

Blob encode_value(const Transaction& transaction) {
  LogValue value{
      .producer_id = transaction.producer.id,
      .producer_epoch = transaction.producer.epoch,
      .timeout_ms = transaction.timeout_ms,
      .status = static_cast<std::int8_t>(transaction.state),
      .last_update_ms = transaction.updated_ms,
      .start_ms = transaction.started_ms,
      .previous_producer_id = transaction.previous.id,
      .next_producer_id = transaction.next_producer_id,
      .client_transaction_version = transaction.bumped ? version_with_bumps : std::int16_t{0},
      .previous_producer_epoch = transaction.previous.epoch};
  if (transaction.state != State::empty)
    value.partitions = by_topic<LogValue::Topic>(transaction.partitions);

  codec::Encoder encoder;
  encoder.integer(flexible_value);
  codec::write(encoder, value, {flexible_value, true});
  return std::move(encoder).finish_blob();
}

std::size_t record_bytes(const std::string& transactional_id, const Transaction& transaction) {
  std::size_t bytes = 80 + transactional_id.size();
  std::string_view topic;
  for (const TopicPartition& partition : transaction.partitions) {
    bytes +=
        sizeof(partition.partition) + (partition.topic == topic ? 0 : 6 + partition.topic.size());
    topic = partition.topic;
  }
  return bytes;
}

Result<Transaction> decode_value(Bytes bytes) {
  codec::Reader reader(Slice::copy_of(bytes));
  codec::Version version = 0;
  if (!reader.integer(version)) return reader.error();
  if (version < 0 || version > flexible_value)
    return Error(Errc::unsupported, "a value of version " + std::to_string(version));

  LogValue value;
  if (!codec::read(reader, value, {version, version == flexible_value})) return reader.error();

  const auto state = static_cast<State>(value.status);
  if (state < State::empty || state > State::complete_abort)
    return Error(Errc::malformed, "the state of a transaction");
  const bool cannot_end = state == State::ongoing && value.producer_epoch == exhausted_epoch;
  if (value.producer_id < 0 || value.producer_epoch < 0 || cannot_end)
    return Error(Errc::malformed, "the producer");
  if (value.timeout_ms <= 0) return Error(Errc::malformed, "the timeout");

  std::vector<TopicPartition> partitions = TRY(partitions_of(value));
  return Transaction{.producer = {value.producer_id, value.producer_epoch},
                     .previous = {value.previous_producer_id, value.previous_producer_epoch},
                     .next_producer_id = value.next_producer_id,
                     .timeout_ms = value.timeout_ms,
                     .state = state,
                     .bumped = value.client_transaction_version >= version_with_bumps,
                     .partitions = std::move(partitions),
                     .updated_ms = value.last_update_ms,
                     .started_ms = value.start_ms};
}

}  // namespace faultline::transaction
