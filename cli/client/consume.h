// `faultline consume TOPIC` prints the records of a topic on stdout.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct ConsumeOptions {
  ClientOptions client;
  std::string topic;
  /// The start position: earliest, latest, an offset, or time:MILLISECONDS.
  std::string from = "latest";
  std::vector<std::int32_t> partitions;  // An empty list selects all partitions.
  std::optional<std::string> group;
  std::string group_protocol = "classic";  // classic, cooperative, consumer, share
  std::string acknowledge;  // In a share group: accept (if empty), release or reject.
  std::optional<std::string> instance_id;
  std::string isolation_level = "read_committed";  // The default is the same as in kcat.
  bool has_isolation_level = false;                // The user has stated it.
  std::int64_t count = -1;  // The command stops after this many records. -1 means no limit.
  /// If true, the command stops at the end offsets that the partitions had when it started.
  bool exit_at_end = false;
  /// The placeholders are %v (value), %k (key), %o (offset), %p (partition), %t (topic), %T
  /// (timestamp), %e (epoch), %h (headers), %d (delivery count) and %%.
  std::string format = "%v\\n";
};

ExitCode consume(const ConsumeOptions& options);

}  // namespace faultline::cli
