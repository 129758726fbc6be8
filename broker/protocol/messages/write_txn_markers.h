// WriteTxnMarkers asks partition leaders to append commit or abort markers. It is sent by the
// transaction coordinator, or by an administrator to abort a hanging transaction.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct WriteTxnMarkersRequest {
  static constexpr ApiKey api_key = ApiKey::write_txn_markers;

  struct Marker {
    struct Topic {
      std::string name;
      std::vector<std::int32_t> partition_indexes;

      bool operator==(const Topic&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("name", &Self::name),
                          field("partition_indexes", &Self::partition_indexes));
      }
    };

    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    bool transaction_result = false;
    std::vector<Topic> topics;
    std::int32_t coordinator_epoch = 0;
    std::int8_t transaction_version = 0;
    std::int64_t decision_offset = -1;  // See MarkerRecord.

    bool operator==(const Marker&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("producer_id", &Self::producer_id), field("producer_epoch", &Self::producer_epoch),
          field("transaction_result", &Self::transaction_result), field("topics", &Self::topics),
          field("coordinator_epoch", &Self::coordinator_epoch),
          field("transaction_version", &Self::transaction_version, since(2)),
          field("decision_offset", &Self::decision_offset, tagged(own_tags, 1)));
    }
  };

  std::vector<Marker> markers;

  bool operator==(const WriteTxnMarkersRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("markers", &Self::markers));
  }
};

struct WriteTxnMarkersResponse {
  static constexpr ApiKey api_key = ApiKey::write_txn_markers;

  struct Marker {
    struct Topic {
      struct Partition {
        std::int32_t partition_index = 0;
        ErrorCode error_code = ErrorCode::none;

        bool operator==(const Partition&) const = default;

        template <class Self>
        static constexpr auto fields() {
          return field_list(field("partition_index", &Self::partition_index),
                            field("error_code", &Self::error_code));
        }
      };

      std::string name;
      std::vector<Partition> partitions;

      bool operator==(const Topic&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("name", &Self::name), field("partitions", &Self::partitions));
      }
    };

    std::int64_t producer_id = 0;
    std::vector<Topic> topics;

    bool operator==(const Marker&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("producer_id", &Self::producer_id), field("topics", &Self::topics));
    }
  };

  std::vector<Marker> markers;

  bool operator==(const WriteTxnMarkersResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("markers", &Self::markers));
  }
};

}  // namespace faultline::protocol
