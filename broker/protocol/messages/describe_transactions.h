// DescribeTransactions returns the coordinator's state for transactional ids (KIP-664).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DescribeTransactionsRequest {
  static constexpr ApiKey api_key = ApiKey::describe_transactions;

  std::vector<std::string> transactional_ids;

  bool operator==(const DescribeTransactionsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("transactional_ids", &Self::transactional_ids));
  }
};

struct DescribeTransactionsResponse {
  static constexpr ApiKey api_key = ApiKey::describe_transactions;

  struct Transaction {
    struct Topic {
      std::string topic;
      std::vector<std::int32_t> partitions;

      bool operator==(const Topic&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("topic", &Self::topic), field("partitions", &Self::partitions));
      }
    };

    ErrorCode error_code = ErrorCode::none;
    std::string transactional_id;
    std::string transaction_state;
    std::int32_t transaction_timeout_ms = 0;
    std::int64_t transaction_start_time_ms = 0;
    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    std::vector<Topic> topics;

    bool operator==(const Transaction&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("error_code", &Self::error_code),
                        field("transactional_id", &Self::transactional_id),
                        field("transaction_state", &Self::transaction_state),
                        field("transaction_timeout_ms", &Self::transaction_timeout_ms),
                        field("transaction_start_time_ms", &Self::transaction_start_time_ms),
                        field("producer_id", &Self::producer_id),
                        field("producer_epoch", &Self::producer_epoch),
                        field("topics", &Self::topics));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Transaction> transaction_states;

  bool operator==(const DescribeTransactionsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("transaction_states", &Self::transaction_states));
  }
};

}  // namespace faultline::protocol
