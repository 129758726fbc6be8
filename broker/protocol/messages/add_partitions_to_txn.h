// AddPartitionsToTxn: adds partitions to a transaction. Producers send versions 0 to 3. Partition
// leaders send version 4 and later, and may ask for verification only (KIP-890).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct AddPartitionsToTxnRequest {
  static constexpr ApiKey api_key = ApiKey::add_partitions_to_txn;

  struct Topic {
    std::string name;
    std::vector<std::int32_t> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("partitions", &Self::partitions));
    }
  };

  struct Transaction {
    std::string transactional_id;
    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    bool verify_only = false;
    std::vector<Topic> topics;

    bool operator==(const Transaction&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("transactional_id", &Self::transactional_id),
                        field("producer_id", &Self::producer_id),
                        field("producer_epoch", &Self::producer_epoch),
                        field("verify_only", &Self::verify_only), field("topics", &Self::topics));
    }
  };

  std::vector<Transaction> transactions;
  std::string v3_and_below_transactional_id;
  std::int64_t v3_and_below_producer_id = 0;
  std::int16_t v3_and_below_producer_epoch = 0;
  std::vector<Topic> v3_and_below_topics;

  bool operator==(const AddPartitionsToTxnRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("transactions", &Self::transactions, since(4)),
        field("v3_and_below_transactional_id", &Self::v3_and_below_transactional_id, until(3)),
        field("v3_and_below_producer_id", &Self::v3_and_below_producer_id, until(3)),
        field("v3_and_below_producer_epoch", &Self::v3_and_below_producer_epoch, until(3)),
        field("v3_and_below_topics", &Self::v3_and_below_topics, until(3)));
  }
};

struct AddPartitionsToTxnResponse {
  static constexpr ApiKey api_key = ApiKey::add_partitions_to_txn;

  struct PartitionResult {
    std::int32_t partition_index = 0;
    ErrorCode partition_error_code = ErrorCode::none;

    bool operator==(const PartitionResult&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("partition_index", &Self::partition_index),
                        field("partition_error_code", &Self::partition_error_code));
    }
  };

  struct TopicResult {
    std::string name;
    std::vector<PartitionResult> results_by_partition;

    bool operator==(const TopicResult&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name),
                        field("results_by_partition", &Self::results_by_partition));
    }
  };

  struct Transaction {
    std::string transactional_id;
    std::vector<TopicResult> topic_results;

    bool operator==(const Transaction&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("transactional_id", &Self::transactional_id),
                        field("topic_results", &Self::topic_results));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Transaction> results_by_transaction;
  std::vector<TopicResult> results_by_topic_v3_and_below;

  bool operator==(const AddPartitionsToTxnResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms),
        field("error_code", &Self::error_code, since(4)),
        field("results_by_transaction", &Self::results_by_transaction, since(4)),
        field("results_by_topic_v3_and_below", &Self::results_by_topic_v3_and_below, until(3)));
  }
};

}  // namespace faultline::protocol
