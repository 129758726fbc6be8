// DescribeLogDirs returns the size of each partition in each log directory. A null topic list asks
// for all topics.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "broker/protocol/messages/tls_check.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DescribeLogDirsRequest {
  static constexpr ApiKey api_key = ApiKey::describe_log_dirs;

  struct Topic {
    std::string topic;
    std::vector<std::int32_t> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic", &Self::topic), field("partitions", &Self::partitions));
    }
  };

  std::optional<std::vector<Topic>> topics;
  TlsCheckRequest tls_check{};  // This field is a Faultline extension.

  bool operator==(const DescribeLogDirsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topics", &Self::topics),
                      field("tls_check", &Self::tls_check, tagged(own_tags, 2)));
  }
};

/// The compaction progress of a replica (a Faultline extension).
struct ReplicaCompaction {
  std::int64_t clean_end = -1;  // The value is -1 if the topic is not compacted.
  std::int64_t log_end = -1;
  std::int64_t dirty_bytes = 0;  // The number of bytes that a pass could clean now.
  std::int64_t passes = 0;       // The number of passes since the broker started.
  std::int8_t percent = -1;      // The progress of the running pass, or -1 if no pass is running.
  std::string failure;           // The reason why the last pass failed.

  bool operator==(const ReplicaCompaction&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("clean_end", &Self::clean_end), field("log_end", &Self::log_end),
                      field("dirty_bytes", &Self::dirty_bytes), field("passes", &Self::passes),
                      field("percent", &Self::percent), field("failure", &Self::failure));
  }
};

/// A limit of the broker that refuses writes at the moment (a Faultline extension).
struct FullLimit {
  std::string name;
  std::vector<DescribeLogDirsRequest::Topic> topics;  // The partitions that the limit affects.

  bool operator==(const FullLimit&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("name", &Self::name), field("topics", &Self::topics));
  }
};

/// What a broker has set aside in one data directory (a Faultline extension).
struct Strays {
  std::string log_dir;
  std::int32_t count = 0;
  std::int64_t bytes = 0;
  std::string largest;  // The path of the largest stray, in that directory.

  bool operator==(const Strays&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("log_dir", &Self::log_dir), field("count", &Self::count),
                      field("bytes", &Self::bytes), field("largest", &Self::largest));
  }
};

/// A share-partition that cannot go on without an operator (a Faultline extension).
struct StoppedQueue {
  std::string group;
  std::string topic;
  std::int32_t partition = 0;
  std::string why;

  bool operator==(const StoppedQueue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group", &Self::group), field("topic", &Self::topic),
                      field("partition", &Self::partition), field("why", &Self::why));
  }
};

/// A recent election of a replica that may lack acknowledged records (a Faultline extension).
struct UncleanElection {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t age_ms = 0;

  bool operator==(const UncleanElection&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topic", &Self::topic), field("partition", &Self::partition),
                      field("age_ms", &Self::age_ms));
  }
};

struct DescribeLogDirsResponse {
  static constexpr ApiKey api_key = ApiKey::describe_log_dirs;

  struct LogDir {
    struct Topic {
      struct Partition {
        std::int32_t partition_index = 0;
        std::int64_t partition_size = 0;
        std::int64_t offset_lag = 0;
        bool is_future_key = false;
        ReplicaCompaction compaction{};
        /// A Faultline extension: the first damaged record that no replica could replace.
        std::int64_t unrepaired_offset = -1;

        bool operator==(const Partition&) const = default;

        template <class Self>
        static constexpr auto fields() {
          return field_list(
              field("partition_index", &Self::partition_index),
              field("partition_size", &Self::partition_size),
              field("offset_lag", &Self::offset_lag), field("is_future_key", &Self::is_future_key),
              field("compaction", &Self::compaction, tagged(own_tags, 2)),
              field("unrepaired_offset", &Self::unrepaired_offset, tagged(own_tags + 1, 2)));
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

    ErrorCode error_code = ErrorCode::none;
    std::string log_dir;
    std::vector<Topic> topics;
    std::int64_t total_bytes = -1;
    std::int64_t usable_bytes = -1;

    bool operator==(const LogDir&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("error_code", &Self::error_code), field("log_dir", &Self::log_dir),
                        field("topics", &Self::topics),
                        field("total_bytes", &Self::total_bytes, since(4)),
                        field("usable_bytes", &Self::usable_bytes, since(4)));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<LogDir> results;
  // These fields are Faultline extensions.
  /// The directories that refuse writes for lack of space. May include a metadata.log.dir, which
  /// has no entry in `results`.
  std::vector<std::string> full_log_dirs;
  /// True if the quorum port accepts unauthenticated peers even though clients must log in.
  bool is_quorum_port_open = false;
  std::vector<FullLimit> full_limits;
  TlsReport tls_report{};
  std::vector<Strays> strays{};
  std::vector<StoppedQueue> stopped_queues{};
  std::vector<UncleanElection> unclean_elections{};

  bool operator==(const DescribeLogDirsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms),
        field("error_code", &Self::error_code, since(3)), field("results", &Self::results),
        field("full_log_dirs", &Self::full_log_dirs, tagged(own_tags, 2)),
        field("is_quorum_port_open", &Self::is_quorum_port_open, tagged(own_tags + 1, 2)),
        field("full_limits", &Self::full_limits, tagged(own_tags + 2, 2)),
        field("tls_report", &Self::tls_report, tagged(own_tags + 3, 2)),
        field("strays", &Self::strays, tagged(own_tags + 4, 2)),
        field("stopped_queues", &Self::stopped_queues, tagged(own_tags + 5, 2)),
        field("unclean_elections", &Self::unclean_elections, tagged(own_tags + 6, 2)));
  }
};

}  // namespace faultline::protocol
