// The connection of an administrative command to its cluster.
#pragma once

#include <functional>

#include "broker/client/admin/admin.h"

namespace faultline::admin {

/// An Admin together with the time limit for each operation.
struct Administration {
  client::Admin& admin;
  std::function<Time()> deadline;  // Returns the deadline for an operation that begins now.
  const Clock& clock;
  Secrets& secrets;
  const client::ClusterConfig& config;
};

}  // namespace faultline::admin
