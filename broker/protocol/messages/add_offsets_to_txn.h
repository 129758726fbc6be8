// AddOffsetsToTxn adds a group's offsets partition to a transaction.
#pragma once

#include <cstdint>
#include <string>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct AddOffsetsToTxnRequest {
  static constexpr ApiKey api_key = ApiKey::add_offsets_to_txn;

  std::string transactional_id;
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::string group_id;

  bool operator==(const AddOffsetsToTxnRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("transactional_id", &Self::transactional_id),
                      field("producer_id", &Self::producer_id),
                      field("producer_epoch", &Self::producer_epoch),
                      field("group_id", &Self::group_id));
  }
};

struct AddOffsetsToTxnResponse {
  static constexpr ApiKey api_key = ApiKey::add_offsets_to_txn;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;

  bool operator==(const AddOffsetsToTxnResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code));
  }
};

}  // namespace faultline::protocol
