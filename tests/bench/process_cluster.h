// Brokers on loopback for a benchmark, started and stopped by `faultline cluster`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "runtime/network.h"
#include "tests/bench/child_process.h"
#include "tests/bench/posix.h"

namespace faultline::bench {

class ProcessCluster {
 public:
  /// Starts the brokers and waits until all of them serve requests. Each setting is KEY=VALUE. Data
  /// is stored in `parent`, or by default in the temporary directory. Every sync takes `sync_delay`
  /// longer.
  static Result<ProcessCluster> start(std::int32_t brokers,
                                      const std::vector<std::string>& settings,
                                      const std::string& parent = {}, Duration sync_delay = {});
  ProcessCluster(ProcessCluster&&) = default;
  ~ProcessCluster() { static_cast<void>(stop()); }

  const std::vector<Endpoint>& bootstrap() const { return bootstrap_; }
  /// Node ids begin at 1.
  pid_t pid_of(std::int32_t node) const { return pids_.at(static_cast<std::size_t>(node) - 1); }
  /// Returns the total CPU time of all brokers.
  Result<double> processor_seconds() const;
  Result<> stop() { return stopper_.pid() > 0 ? stopper_.terminate() : Result<>(); }

 private:
  ProcessCluster(TemporaryDirectory directory, ChildProcess stopper)
      : directory_(std::move(directory)), stopper_(std::move(stopper)) {}

  Result<> find_nodes();

  TemporaryDirectory directory_;
  /// This process stops the cluster on a signal, which it also gets if the benchmark is killed.
  ChildProcess stopper_;
  std::vector<Endpoint> bootstrap_;
  std::vector<pid_t> pids_;
};

}  // namespace faultline::bench
