// `faultline assess`: can a Kafka with these settings lose records, how long is it down, and what
// should be changed? harness/systems/kafka/assess does the work. Guide:
// docs/guides/testing/assess.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"
#include "cli/common/ci_output.h"
#include "harness/campaign/worker_pool.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct AssessOptions {
  std::string program;  // The name by which Faultline itself was invoked.
  // Each entry of the next four lists is a file name, "-" for standard input, or KEY=VALUE. An
  // entry of `topic` may also be the topic's name.
  std::vector<std::string> broker;
  std::vector<std::string> topic;
  std::vector<std::string> producer;
  std::vector<std::string> consumer;
  std::vector<std::string> config;    // The files with settings for any role.
  std::vector<std::string> settings;  // The KEY=VALUE settings for any role.
  ClientOptions cluster;              // The cluster to read the settings from.
  // If one of the next five fields is 0 or empty, its value comes from the files or the cluster.
  std::int64_t brokers = 0;
  std::int64_t racks = 0;
  std::int64_t replication_factor = 0;
  std::int64_t partitions = 0;
  std::string like;
  /// The client library, "java" or "librdkafka". If empty, it is detected from the setting names in
  /// the files.
  std::string client;
  /// The commit order, "after" or "before". The default is "after" if auto-commit is off.
  std::string commit;
  std::int64_t work_ns = 0;
  std::vector<std::string> faults;  // An empty list selects all faults.
  std::vector<std::string> guarantees;
  harness::SeedRange seeds{1, 10};
  unsigned jobs = 1;
  bool table_only = false;
  std::string out = "assess-report";
  bool json = false;
  CiOptions ci;
};

ExitCode assess(const AssessOptions& options);

}  // namespace faultline::cli
