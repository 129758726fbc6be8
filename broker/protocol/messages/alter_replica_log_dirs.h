// AlterReplicaLogDirs: assigns replicas to data directories of a broker (KIP-113).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct AlterReplicaLogDirsRequest {
  static constexpr ApiKey api_key = ApiKey::alter_replica_log_dirs;

  struct Topic {
    std::string name;
    std::vector<std::int32_t> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("partitions", &Self::partitions));
    }
  };

  struct Directory {
    std::string path;
    std::vector<Topic> topics;

    bool operator==(const Directory&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("path", &Self::path), field("topics", &Self::topics));
    }
  };

  std::vector<Directory> dirs;

  bool operator==(const AlterReplicaLogDirsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("dirs", &Self::dirs));
  }
};

struct AlterReplicaLogDirsResponse {
  static constexpr ApiKey api_key = ApiKey::alter_replica_log_dirs;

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

  struct Topic {
    std::string topic_name;
    std::vector<Partition> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name),
                        field("partitions", &Self::partitions));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> results;

  bool operator==(const AlterReplicaLogDirsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("results", &Self::results));
  }
};

}  // namespace faultline::protocol
