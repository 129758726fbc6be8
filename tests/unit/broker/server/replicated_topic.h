// A topic of one partition with a replica on every broker of a ClusterWorld.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "cluster_world.h"
#include "requests.h"

namespace faultline {

// This time is not a multiple of replica.fetch.wait.max.ms, so it ends while the followers are in
// the middle of a wait.
inline constexpr Duration quiet = 5s + 250ms;

ErrorCode create_replicated(RawClient& client, const std::string& topic,
                            const std::map<std::string, std::string>& configs = {});

protocol::MetadataResponse::Topic::Partition partition_of(RawClient& client,
                                                          const std::string& topic);

/// Produces one value with acks=all. Retries while the broker does not yet know that it leads.
void produce_to_leader(Env& env, RawClient& leader, const std::string& topic,
                       const std::string& value);

/// Returns the id of a broker other than `id`.
inline std::int32_t other_than(std::int32_t id) { return id % brokers + 1; }

}  // namespace faultline
