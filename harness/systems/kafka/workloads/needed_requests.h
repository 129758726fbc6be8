// The requests that the clients of a scenario cannot do without. A broker need not list any other.
#pragma once

#include <initializer_list>
#include <string>

#include "broker/protocol/api.h"
#include "harness/systems/kafka/clients/workload_state.h"

namespace faultline::harness {

class NeededRequests {
 public:
  explicit NeededRequests(const WorkloadState& state) : state_(state) {}

  /// `client` continues a sentence: "the group billing".
  void add(const std::string& client, std::initializer_list<protocol::ApiKey> requests) {
    for (const protocol::ApiKey request : requests) {
      if (refusal_.empty() && !state_.lists(request))
        refusal_ = "the brokers do not offer " + std::string(to_string(request)) + ", which " +
                   client + " needs";
    }
  }
  /// Returns a sentence that names the first request which is needed in vain, or an empty string.
  const std::string& refusal() const { return refusal_; }

 private:
  const WorkloadState& state_;
  std::string refusal_;
};

}  // namespace faultline::harness
