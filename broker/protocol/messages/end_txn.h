// EndTxn: a producer commits or aborts. Version 5 raises the producer's epoch, and responds with
// the new epoch (KIP-890).
#pragma once

#include <cstdint>
#include <string>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct EndTxnRequest {
  static constexpr ApiKey api_key = ApiKey::end_txn;

  std::string transactional_id;
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  bool committed = false;

  bool operator==(const EndTxnRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("transactional_id", &Self::transactional_id),
                      field("producer_id", &Self::producer_id),
                      field("producer_epoch", &Self::producer_epoch),
                      field("committed", &Self::committed));
  }
};

struct EndTxnResponse {
  static constexpr ApiKey api_key = ApiKey::end_txn;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;

  bool operator==(const EndTxnResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code),
                      field("producer_id", &Self::producer_id, since(5)),
                      field("producer_epoch", &Self::producer_epoch, since(5)));
  }
};

}  // namespace faultline::protocol
