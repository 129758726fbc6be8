// DescribeQuorum returns the leader of the metadata quorum and the replication progress of its
// voters and observers (KIP-595). Version 1 adds the times at which each replica last fetched and
// last caught up (KIP-836). Version 2 adds each replica's endpoints and directory id (KIP-853).
// Times come from the leader's wall clock, in milliseconds; -1 means unknown.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DescribeQuorumRequest {
  static constexpr ApiKey api_key = ApiKey::describe_quorum;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index));
      }
    };

    std::string topic_name;
    std::vector<Partition> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name),
                        field("partitions", &Self::partitions));
    }
  };

  std::vector<Topic> topics;

  bool operator==(const DescribeQuorumRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topics", &Self::topics));
  }
};

struct DescribeQuorumResponse {
  static constexpr ApiKey api_key = ApiKey::describe_quorum;

  struct ReplicaState {
    std::int32_t replica_id = 0;
    Uuid replica_directory_id;
    std::int64_t log_end_offset = 0;  // The value is -1 if the offset is unknown.
    std::int64_t last_fetch_timestamp = -1;
    std::int64_t last_caught_up_timestamp = -1;

    bool operator==(const ReplicaState&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("replica_id", &Self::replica_id),
          field("replica_directory_id", &Self::replica_directory_id, since(2)),
          field("log_end_offset", &Self::log_end_offset),
          field("last_fetch_timestamp", &Self::last_fetch_timestamp, since(1)),
          field("last_caught_up_timestamp", &Self::last_caught_up_timestamp, since(1)));
    }
  };

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message;
      std::int32_t leader_id = 0;  // The value is -1 if the leader is unknown.
      std::int32_t leader_epoch = 0;
      std::int64_t high_watermark = 0;
      std::vector<ReplicaState> current_voters;
      std::vector<ReplicaState> observers;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(
            field("partition_index", &Self::partition_index),
            field("error_code", &Self::error_code),
            field("error_message", &Self::error_message, since(2)),
            field("leader_id", &Self::leader_id), field("leader_epoch", &Self::leader_epoch),
            field("high_watermark", &Self::high_watermark),
            field("current_voters", &Self::current_voters), field("observers", &Self::observers));
      }
    };

    std::string topic_name;
    std::vector<Partition> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name),
                        field("partitions", &Self::partitions));
    }
  };

  struct Node {
    struct Listener {
      std::string name;
      std::string host;
      std::uint16_t port = 0;

      bool operator==(const Listener&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("name", &Self::name), field("host", &Self::host),
                          field("port", &Self::port));
      }
    };

    std::int32_t node_id = 0;
    std::vector<Listener> listeners;

    bool operator==(const Node&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("node_id", &Self::node_id), field("listeners", &Self::listeners));
    }
  };

  struct Problem {
    std::int8_t kind = 0;  // A value of raft::NodeProblem::Kind.
    std::int32_t node_id = 0;
    std::string what;

    bool operator==(const Problem&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("kind", &Self::kind), field("node_id", &Self::node_id),
                        field("what", &Self::what));
    }
  };

  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<Topic> topics;
  std::vector<Node> nodes;
  /// The nodes that have presented a different history to the leader (a Faultline extension).
  std::vector<std::int32_t> other_history;
  /// The observers that are listed in controller.quorum.bootstrap.servers (a Faultline extension).
  std::vector<std::int32_t> non_voting_controllers;
  /// What the leader knows against stopping another node (a Faultline extension).
  std::vector<Problem> problems;
  /// Differences that do not stand against stopping another node (a Faultline extension).
  std::vector<Problem> differences;
  /// The leader and the nodes that it has just heard from (a Faultline extension).
  std::vector<std::int32_t> running_nodes;

  bool operator==(const DescribeQuorumResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("error_code", &Self::error_code),
        field("error_message", &Self::error_message, since(2)), field("topics", &Self::topics),
        field("nodes", &Self::nodes, since(2)),
        field("other_history", &Self::other_history, tagged(own_tags, 0)),
        field("non_voting_controllers", &Self::non_voting_controllers, tagged(own_tags + 1, 0)),
        field("problems", &Self::problems, tagged(own_tags + 2, 0)),
        field("differences", &Self::differences, tagged(own_tags + 3, 0)),
        field("running_nodes", &Self::running_nodes, tagged(own_tags + 4, 0)));
  }
};

}  // namespace faultline::protocol
