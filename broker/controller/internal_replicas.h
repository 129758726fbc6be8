// Gives the coordinators' topics their replicas when brokers join.
//
// The first group or transaction may arrive while a cluster has fewer brokers than it will have.
// Its topic is then created with too few replicas. The controller adds the missing ones by an
// ordinary reassignment, unless an operator has *pinned* the partition: by creating the topic with
// fewer replicas, or by reassigning the partition to fewer.
//
// The decision depends only on the metadata and on heartbeats, so a new controller continues it.
#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "broker/metadata/image.h"

namespace faultline::controller {

/// A pin is a ConfigRecord of this scope, whose name is the topic's id and whose key is the
/// partition's index. No request can name the scope, and every release keeps such records.
inline constexpr metadata::ConfigScope pin_scope{-1};

bool is_pinned(const metadata::ClusterImage& image, const metadata::PartitionRecord& partition);

/// Returns the replicas that `partition` should have next, which begin with its present ones. It
/// grows towards `factor` replicas on brokers of `available`, first in the racks that it lacks.
///
/// It does not grow if it is pinned or is being reassigned. Neither does it while a replica is out
/// of sync, because the new broker may have come to replace that one (broker/registry/takeover.h).
std::vector<metadata::BrokerId> grown_replicas(const metadata::ClusterImage& image,
                                               const metadata::PartitionRecord& partition,
                                               std::size_t factor,
                                               const std::set<metadata::BrokerId>& available);

/// Returns whether `partition` is pinned after a request has reassigned it to `wanted`. A request
/// that only replaces brokers which are down says nothing about the number of replicas.
bool is_pinned_after_move(const metadata::ClusterImage& image,
                          const metadata::PartitionRecord& partition, std::size_t factor,
                          const std::vector<metadata::BrokerId>& wanted);

}  // namespace faultline::controller
