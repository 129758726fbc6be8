// The history of a client library in one run: the calls and callbacks that its workload has
// printed, the requests that it has sent, and what the faults did to its processes.
//
// tests/clients/README.md has the lines from which it is made.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace faultline::checkers::library {

/// A time in which a fault has held a process or its clock back by `length`.
struct Stall {
  std::string node;
  Time from{};
  Time to{};
  Duration length{};
};

/// One start of the workload.
struct Process {
  std::string node;
  std::optional<Time> ended{};
  std::string exit{};  // How it has ended, if no fault was the reason.
};

/// A producer, a consumer or another object of the library that is opened and closed.
struct Client {
  std::size_t process = 0;
  std::string name{};
  std::string library{};   // Its name and release, if the workload says them.
  std::string settings{};  // "acks=all, linger.ms=5"
  Duration backoff{};      // The least pause between retries, or 0 if none is promised.
  Duration recovers{};     // How long it may take to notice that the cluster has healed.
  Time opened{};
  std::optional<Time> closed{};
};

/// A call of the library, or the wait for a callback or a future.
struct Call {
  std::size_t client = 0;
  std::string function{};
  std::optional<Duration> timeout{};
  std::vector<std::string> declared{};
  std::string order{};  // The calls of a process with the same text end in the order of invocation.
  bool needs_cluster = false;  // It succeeds on a healthy cluster, if the client works.
  Time began{};

  // These members describe its first end.
  std::optional<Time> ended{};
  std::vector<std::string> error{};  // Its type and the supertypes. Empty for a success.
  std::string error_text{};
  bool has_progressed = false;  // It has succeeded, and shown that the client works.
};

/// A printed line, apart from `open`.
struct Event {
  enum class Kind : std::uint8_t { invoke, end, close, assigned, revoked, lost, records, broken };

  Kind kind = Kind::invoke;
  Time at{};
  std::size_t client = 0;
  std::size_t call = 0;  // Only for `invoke` and `end`.
  std::vector<std::string> partitions{};
  std::string promise{};  // Only `broken` has this member and the next.
  std::string text{};
};

struct Request {
  std::size_t process = 0;
  std::string client_id{};
  std::string type{};  // "FindCoordinator"
  Time sent{};
  /// It has moved data, kept a session alive or advanced a join. A lookup, or a request that fails,
  /// has not.
  bool has_worked = false;
};

/// All lists are in the order of time.
struct History {
  std::string library;     // What a finding calls the library if its client does not say.
  std::string workload{};  // Its name is the variant of no-recovery.
  std::vector<Process> processes{};
  std::vector<Client> clients{};
  std::vector<Call> calls{};
  std::vector<Event> events{};
  std::vector<Request> requests{};
  std::vector<Stall> stalls{};

  std::int64_t brokers = 1;
  std::optional<Time> healed{};  // From then on no fault is in force, and the cluster is whole.
  Duration grace{};              // How long the cluster's own timeouts may still hold a client up.
  Time end{};
};

}  // namespace faultline::checkers::library
