// What clients may do, in the form in which Metadata and DescribeCluster say it if the request asks: a bit for each operation
// (KIP-430). This broker has no authorization, so every client may do all operations of a resource.
#pragma once

#include <cstdint>
#include <initializer_list>

namespace faultline {

/// Numbers of the protocol (org.apache.kafka.common.acl.AclOperation names them).
enum class AclOperation : std::uint8_t {
  read = 3,
  write = 4,
  create = 5,
  remove = 6,
  alter = 7,
  describe = 8,
  cluster_action = 9,
  describe_configs = 10,
  alter_configs = 11,
  idempotent_write = 12,
};

constexpr std::int32_t bit_field(std::initializer_list<AclOperation> operations) {
  std::int32_t bits = 0;
  for (const AclOperation operation : operations) bits |= 1 << static_cast<int>(operation);
  return bits;
}

inline constexpr std::int32_t all_topic_operations =
    bit_field({AclOperation::read, AclOperation::write, AclOperation::create, AclOperation::describe, AclOperation::remove,
               AclOperation::alter, AclOperation::describe_configs, AclOperation::alter_configs});
inline constexpr std::int32_t all_group_operations = bit_field({AclOperation::read, AclOperation::describe, AclOperation::remove,
                                                                AclOperation::describe_configs, AclOperation::alter_configs});
inline constexpr std::int32_t all_cluster_operations =
    bit_field({AclOperation::create, AclOperation::cluster_action, AclOperation::describe_configs, AclOperation::alter_configs,
               AclOperation::idempotent_write, AclOperation::alter, AclOperation::describe});

}  // namespace faultline
