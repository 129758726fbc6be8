// Creates the topics of KAFKA_CREATE_TOPICS. The broker asks the controller with its own rights,
// so TLS, logins and ACLs do not matter.
#pragma once

#include <functional>

#include "broker/node/broker.h"

namespace faultline {

/// Calls `after_first_attempt` when the topics exist that can be created now. Then suspends until
/// the others exist, which may need more brokers. Requires: the broker is ready. Errors: cancelled.
Result<> create_first_topics(Env& env, Broker& broker,
                             const std::function<void()>& after_first_attempt);

}  // namespace faultline
