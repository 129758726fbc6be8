// A controller (node 1) and a broker (node 2) with an authorizer. A client is User:ANONYMOUS, and
// the administrator connects as a node.
#pragma once

#include "broker/security/acl/wire.h"
#include "cluster_world.h"
#include "requests.h"

namespace faultline::acl_tests {

using acl::Operation;
using acl::ResourceType;

struct AclWorld : ClusterWorld {
  explicit AclWorld(const std::function<void(BrokerConfig&)>& edit = {})
      : ClusterWorld(
            2,
            [&](BrokerConfig& config) {
              if (config.node_id == 1) config.process_roles = "controller";
              config.authorizer_class_name = standard_authorizer;
              config.offsets_topic_num_partitions = config.transaction_state_log_num_partitions = 1;
              config.offsets_topic_replication_factor =
                  config.transaction_state_log_replication_factor = 1;
              config.transaction_state_log_min_isr = 1;
              config.group_initial_rebalance_delay_ms = 0;
              config.group_consumer_session_timeout_ms = 3'600'000;
              if (edit) edit(config);
            },
            {}, /*observers=*/1) {}
};

inline void pass_time(Env& env, Duration time) {
  sleep_until(after(env.clock.now(), time)).value();
}

inline acl::Binding allowed(Operation operation, ResourceType type, const std::string& name) {
  return {type, name,      acl::PatternType::literal, "User:ANONYMOUS",
          "*",  operation, acl::Permission::allow};
}

inline void create_acls(RawClient& admin, const std::vector<acl::Binding>& bindings) {
  protocol::CreateAclsRequest request;
  for (const acl::Binding& binding : bindings) {
    auto& creation = request.creations.emplace_back();
    acl::put_binding(binding, creation, creation);
  }
  for (const auto& result : admin.call(request, 3).results)
    REQUIRE(result.error_code == ErrorCode::none);
}

/// Replaces all ACLs of User:ANONYMOUS with `bindings`.
inline void set_acls(RawClient& admin, const std::vector<acl::Binding>& bindings) {
  const auto filter =
      acl::wire_filter<protocol::DeleteAclsRequest::Filter>({.principal = "User:ANONYMOUS"});
  const auto deleted = admin.call(protocol::DeleteAclsRequest{{filter}}, 3);
  REQUIRE(deleted.filter_results.at(0).error_code == ErrorCode::none);
  if (!bindings.empty()) create_acls(admin, bindings);
}

/// Triggers the creation of the coordinators' topics, and waits until the coordinators serve
/// requests.
inline void start_coordinators(Env& env, RawClient& admin) {
  admin.call(protocol::FindCoordinatorRequest{"", 0, {}}, 3);
  admin.call(protocol::FindCoordinatorRequest{"", 1, {}}, 3);
  pass_time(env, 1s);
}

}  // namespace faultline::acl_tests
