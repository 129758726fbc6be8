// Container: the namespaces in which a supervised program lives, and the first process that holds them open.
//
//   user      gives an ordinary user the right to make the others
//   PID       the same process ids in each run. All processes die with the first one, which dies with Faultline
//   mount     the program's changes of files go to memory (private_files.h)
//   network   has no device but the loopback, so nothing reaches a real network
//   UTS       the node's host name
#pragma once

#include <netinet/in.h>
#include <sys/types.h>

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "sim/process/machine.h"
#include "sim/process/terminal.h"

namespace faultline::sim::process {

/// The address of MachineOptions::hosts[place], and the reverse.
in_addr address_of_host(std::size_t place);
std::size_t host_at(in_addr address);

class Container {
 public:
  explicit Container(MachineOptions options) : options_(std::move(options)) {}
  /// Requires: all processes of spawn() have been reaped.
  ~Container();
  Container(const Container&) = delete;
  Container& operator=(const Container&) = delete;

  /// Errors: as Machine::supervised().
  Result<> open();
  /// A new process that will execute the command. It is traced, and stopped before its first instruction. Errors: internal.
  Result<pid_t> spawn();
  /// Writes /etc/hosts anew, with or without the other hosts. Errors: io_error.
  Result<> set_resolvable(bool resolvable) const;

  const MachineOptions& options() const { return options_; }
  /// The path by which this process reaches a path that the program sees.
  std::string path_of(std::string_view seen) const { return "/proc/" + std::to_string(init_) + "/root" + std::string(seen); }
  /// Which output the device is; nothing for any other device.
  std::optional<Output> output_of(dev_t device) const;

  /// The inodes of files in the data directory that the program may have written through a mapping, in any of its starts.
  std::set<ino_t> mapped_files;
  std::uint64_t written_bytes = 0;  // to the data directory, in all starts

 private:
  class TracerSettings;

  [[noreturn]] void serve_as_init(int requests, uid_t user, gid_t group) const;
  Result<> set_up_namespaces(uid_t user, gid_t group) const;

  MachineOptions options_;
  std::shared_ptr<TracerSettings> tracer_;
  Terminal output_;
  Terminal errors_;
  Descriptor requests_;  // each byte asks for a process
  pid_t init_ = -1;
};

}  // namespace faultline::sim::process
