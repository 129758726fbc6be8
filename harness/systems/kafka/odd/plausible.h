// Makes a plausible request of any kind from its message table, and from the names of things that
// exist. A field gets its value by its name. These functions are pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/random.h"
#include "broker/protocol/api.h"
#include "harness/script/value.h"

namespace faultline::harness::odd {

/// A request in the notation of scripts. Fields that it does not name have their defaults.
struct Request {
  protocol::ApiKey api{};
  protocol::Version version = 0;
  script::Value fields{};
};

/// Returns the request as a line of a script (docs/internals/formats/script.md).
std::string to_string(const Request& request);

/// Returns the variables of a client whose topic, group, transactional id and user are all called
/// `name`. It replaces `topic_id`, `member` and the like with what the brokers tell it.
script::Variables first_variables(const std::string& name, std::int32_t broker);

/// Returns the highest version that clients send, or -1 if only servers send the request.
protocol::Version last_client_version(const protocol::ApiInfo& api);

/// Where a request has several usual forms, `random` picks one. Without it, the form is the first,
/// which creates or joins something. Requires: `variables` has those of first_variables().
Request plausible_request(protocol::ApiKey api, protocol::Version version,
                          const script::Variables& variables, RandomStream* random);

/// Returns whether the field is one of Kafka's in this version.
bool is_sent(const codec::Field& field, protocol::Version version);

}  // namespace faultline::harness::odd
