// A topic of one partition with a replica on every broker of a ClusterWorld.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "cluster_world.h"
#include "requests.h"

namespace faultline {

// No multiple of replica.fetch.wait.max.ms: afterwards followers are in the middle of a wait.
inline constexpr Duration quiet = 5s + 250ms;

ErrorCode create_replicated(RawClient& client, const std::string& topic, const std::map<std::string, std::string>& configs = {});

protocol::MetadataResponse::Topic::Partition partition_of(RawClient& client, const std::string& topic);

/// Produces one value with acks=all, asking again while the broker that leads does not know of it yet.
void produce_to_leader(Env& env, RawClient& leader, const std::string& topic, const std::string& value);

/// A broker that is not this one.
inline std::int32_t other_than(std::int32_t id) { return id % brokers + 1; }

}  // namespace faultline
