// The operations that a client may do, as Metadata and DescribeCluster report them on request: one
// bit for each operation (KIP-430). Handlers set all bits of a resource, and the API's rule clears
// the bits that ACLs do not allow.
#pragma once

#include <cstdint>
#include <initializer_list>

#include "broker/security/acl/binding.h"

namespace faultline {

constexpr std::int32_t bit_field(std::initializer_list<acl::Operation> operations) {
  std::int32_t bits = 0;
  for (const acl::Operation operation : operations) bits |= 1 << static_cast<int>(operation);
  return bits;
}

inline constexpr std::int32_t all_topic_operations =
    bit_field({acl::Operation::read, acl::Operation::write, acl::Operation::create,
               acl::Operation::describe, acl::Operation::remove, acl::Operation::alter,
               acl::Operation::describe_configs, acl::Operation::alter_configs});
inline constexpr std::int32_t all_group_operations =
    bit_field({acl::Operation::read, acl::Operation::describe, acl::Operation::remove,
               acl::Operation::describe_configs, acl::Operation::alter_configs});
inline constexpr std::int32_t all_cluster_operations =
    bit_field({acl::Operation::create, acl::Operation::cluster_action,
               acl::Operation::describe_configs, acl::Operation::alter_configs,
               acl::Operation::idempotent_write, acl::Operation::alter, acl::Operation::describe});

}  // namespace faultline
