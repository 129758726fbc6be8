// What the clients of a run have learnt from their odd requests. It keeps one finding for each
// request, symptom and set of odd fields, so that a frequent bug does not hide a rare one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/security/acl/binding.h"
#include "checkers/verdict.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/odd/oddities.h"

namespace faultline::harness::odd {

struct Failure {
  std::string symptom;            // A stable id, such as "UNKNOWN_SERVER_ERROR" or "no response".
  std::string what;               // It continues a sentence about the request: "got no response".
  bool may_be_bystander = false;  // Another request may be the cause.
};

/// A hunt lists each variant as a cause of its own.
std::string variant_of_failure(protocol::ApiKey api, const Failure& failure);

/// The ACLs of the one round that may deny rights, from before their creation until their deletion
/// is confirmed. Two such rounds would share the bindings of the cluster.
struct Denial {
  std::string node;  // It is empty if there is no such round.
  std::vector<acl::Binding> bindings;
};

class Ledger {
 public:
  /// Returns a name that no other round of the run has.
  std::string new_name() { return "odd-" + std::to_string(++rounds_) + "-x"; }
  void count_checked_request() { ++checked_; }
  Denial& denial() { return denial_; }

  /// `sending` says who sent the request where, and `at` counts from the start of the workload.
  void add(const Request& request, std::span<const Oddity> oddities, const Failure& failure,
           const std::string& sending, Time at);
  /// Returns whether this oddity alone has made the request fail. Sending it again would only cost
  /// time, and hide what other oddities do.
  bool is_known(protocol::ApiKey api, const Oddity& oddity) const {
    return known_.contains({api, oddity.path + " " + oddity.how});
  }

  void report(Run& run) const;

 private:
  std::uint64_t rounds_ = 0;
  std::uint64_t checked_ = 0;
  Denial denial_;
  std::set<std::pair<protocol::ApiKey, std::string>> known_;
  /// By the variant and the odd fields.
  std::map<std::pair<std::string, std::string>, checkers::Finding> findings_;
};

}  // namespace faultline::harness::odd
