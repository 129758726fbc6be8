// ListTransactions lists the transactional ids that one broker coordinates. It can filter by state,
// producer, age (version 1) and name (version 2).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct ListTransactionsRequest {
  static constexpr ApiKey api_key = ApiKey::list_transactions;

  std::vector<std::string> state_filters;
  std::vector<std::int64_t> producer_id_filters;
  std::int64_t duration_filter = -1;
  std::optional<std::string> transactional_id_pattern;

  bool operator==(const ListTransactionsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("state_filters", &Self::state_filters),
                      field("producer_id_filters", &Self::producer_id_filters),
                      field("duration_filter", &Self::duration_filter, since(1)),
                      field("transactional_id_pattern", &Self::transactional_id_pattern, since(2)));
  }
};

struct ListTransactionsResponse {
  static constexpr ApiKey api_key = ApiKey::list_transactions;

  struct Transaction {
    std::string transactional_id;
    std::int64_t producer_id = 0;
    std::string transaction_state;

    bool operator==(const Transaction&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("transactional_id", &Self::transactional_id),
                        field("producer_id", &Self::producer_id),
                        field("transaction_state", &Self::transaction_state));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<std::string> unknown_state_filters;
  std::vector<Transaction> transaction_states;

  bool operator==(const ListTransactionsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code),
                      field("unknown_state_filters", &Self::unknown_state_filters),
                      field("transaction_states", &Self::transaction_states));
  }
};

}  // namespace faultline::protocol
