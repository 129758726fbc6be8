// CallFaults decides which of a process's pending faults hits a call to a server, and which of the
// call's records. server_connection.cc changes the bytes accordingly.
#pragma once

#include "app/protocols/interceptor.h"

namespace faultline::harness {

class CallFaults {
 public:
  /// See WireRequest::Item.
  struct Item {
    std::vector<std::size_t> inputs;
    std::string target;
  };

  /// Requires: `interceptor` outlives this object.
  explicit CallFaults(Interceptor& interceptor) : interceptor_(interceptor) {}

  /// These two return nullptr if no such fault waits for the call.
  const FaultSpec* take(FaultKind kind, const ServerCall& call);
  const FaultSpec* take_error(const ServerCall& call);

  /// Returns whether the call writes the input that its server refuses for good.
  bool is_refused(const ServerCall& call);
  /// Returns the indices of the items that `error` hits, or without one the refusal. An empty set
  /// means the whole call. Returns nothing if the call succeeds after all.
  std::optional<std::set<std::size_t>> failing_items(std::span<const Item> items,
                                                     const FaultSpec* error);

 private:
  bool has_held_input(const FaultSpec& fault, const ServerCall& call);

  Interceptor& interceptor_;
};

}  // namespace faultline::harness
