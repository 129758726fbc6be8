// One run of the system "operations": an operator, a client, and as many machines as the steps
// need.
#pragma once

#include <memory>

#include "harness/system.h"

namespace faultline::harness::operations {

inline constexpr const char* operator_node = "operator";
inline constexpr const char* client_node = "client";

std::unique_ptr<Deployment> deploy_operator(Run& run);

}  // namespace faultline::harness::operations
