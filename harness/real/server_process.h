// One start of a real server: a child process that runs this program.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/real/readiness.h"
#include "harness/scenario/scenario.h"
#include "sim/process/descriptor.h"
#include "sim/process/machine.h"

namespace faultline::harness {

class ServerProcess {
 public:
  /// `arguments` follow the program's name. Errors: resource_exhausted.
  static Result<std::unique_ptr<ServerProcess>> start(const RealSite& site,
                                                      const std::string& directory,
                                                      std::vector<std::string> arguments);
  /// Kills the process, and blocks until it has ended.
  ~ServerProcess();
  ServerProcess(const ServerProcess&) = delete;
  ServerProcess& operator=(const ServerProcess&) = delete;

  pid_t id() const { return id_; }
  /// Its stdout and stderr.
  const sim::process::Descriptor& output() const { return output_; }
  ReadinessListener& readiness() { return readiness_; }
  /// Has no effect once exit() has returned a value.
  void signal(int number) const;
  /// Does not block. Returns nothing while the process runs.
  std::optional<sim::process::Exit> exit();
  /// Blocks until the process has ended.
  sim::process::Exit wait();

 private:
  ServerProcess(pid_t id, sim::process::Descriptor output, ReadinessListener readiness)
      : id_(id), output_(std::move(output)), readiness_(std::move(readiness)) {}

  const pid_t id_;
  const sim::process::Descriptor output_;
  ReadinessListener readiness_;
  std::optional<sim::process::Exit> exit_;
};

}  // namespace faultline::harness
