// The errors that the clients of a run have got, and what each client had asked before.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "broker/client/error.h"
#include "harness/systems/kafka/client_past.h"

namespace faultline::harness {

/// An error that no fault explains: a defect of the program under test, or of the harness.
struct UnexpectedError {
  Time at;
  std::string node;
  std::string variant;
  std::string what;
};

class ClientErrors {
 public:
  void add(UnexpectedError error);
  /// Leaves the error out if its node has had one of its variant.
  void add_once(UnexpectedError error);
  const std::vector<UnexpectedError>& unexpected() const { return unexpected_; }

  /// Notes any error, so that code_of() knows its text.
  void note(const client::ClientError& error);
  /// Returns the name of the code of an entry of LogHistory::errors. A reason of the workload
  /// itself, such as an abort on purpose, has no code, and is returned as it is.
  std::string code_of(const std::string& text) const;

  /// Counts a call that got PRODUCER_FENCED or INVALID_PRODUCER_EPOCH.
  void count_fenced_call() { ++fenced_calls_; }
  std::uint64_t fenced_calls() const { return fenced_calls_; }

  ClientPast& past_of(const std::string& node) { return pasts_[node]; }
  const std::map<std::string, ClientPast>& pasts() const { return pasts_; }

  /// Notes why the cluster has refused a topic, a group or a request of the scenario.
  void refuse_set_up(std::string why) { set_up_refusal_ = std::move(why); }
  const std::string& set_up_refusal() const { return set_up_refusal_; }

 private:
  std::vector<UnexpectedError> unexpected_;
  std::set<std::pair<std::string, std::string>> variants_;  // Each with its node.
  std::map<std::string, std::string_view> codes_;           // By the error's text.
  std::uint64_t fenced_calls_ = 0;
  std::map<std::string, ClientPast> pasts_;  // By node.
  std::string set_up_refusal_;
};

}  // namespace faultline::harness
