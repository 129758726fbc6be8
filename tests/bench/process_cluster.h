// Three processes of this program as one cluster on loopback, each broker and controller.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "runtime/network.h"
#include "tests/bench/child_process.h"
#include "tests/bench/posix.h"

namespace faultline::bench {

class ProcessCluster {
 public:
  /// Formats, starts and waits until every broker is ready. Each gets `options`. Data go where temporary files do, or to
  /// `parent`.
  static Result<ProcessCluster> start(std::int32_t brokers, const std::vector<std::string>& options,
                                      const std::string& parent = {});

  std::vector<Endpoint> bootstrap() const;
  /// Node ids begin at 1.
  pid_t pid_of(std::int32_t node) const { return nodes_.at(static_cast<std::size_t>(node) - 1).child.pid(); }
  /// For a restart in good order while the caller does other things: asks the node to end; starts it once has_ended(), and does
  /// not wait until it is ready.
  void begin_stop(std::int32_t node) const;
  Result<bool> has_ended(std::int32_t node);
  Result<> begin_start(std::int32_t node);
  /// Processor seconds of all.
  Result<double> processor_seconds() const;
  Result<> stop();

 private:
  struct Node {
    std::vector<std::string> command;
    std::uint16_t port = 0;
    ChildProcess child;
  };

  explicit ProcessCluster(TemporaryDirectory directory) : directory_(std::move(directory)) {}

  TemporaryDirectory directory_;
  std::vector<Node> nodes_;
};

}  // namespace faultline::bench
