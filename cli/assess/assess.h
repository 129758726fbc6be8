// `faultline assess`: can a Kafka with these settings lose records, how long is it down, and what should be changed?
// harness/systems/kafka/assess does the work. Guide: docs/testing/assess.md.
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
  std::string program;  // Faultline itself, as it was called
  // Each of the next four has files, "-" for the standard input, and KEY=VALUE. `topic` may also have the topic's name.
  std::vector<std::string> broker;
  std::vector<std::string> topic;
  std::vector<std::string> producer;
  std::vector<std::string> consumer;
  std::vector<std::string> config;    // files with settings of any role
  std::vector<std::string> settings;  // KEY=VALUE of any role
  ClientOptions cluster;              // the cluster to read the settings from
  std::string topic_name;             // from the earlier spelling of --topic NAME
  // Each of the next five is 0 or empty if the files or the cluster decide.
  std::int64_t brokers = 0;
  std::int64_t racks = 0;
  std::int64_t replication_factor = 0;
  std::int64_t partitions = 0;
  std::string like;
  std::string client;  // "java" or "librdkafka"; empty: as the names in the files show
  std::string commit;  // "after" or "before"; empty: after, if auto-commit is off
  std::int64_t work_ns = 0;
  std::vector<std::string> faults;  // empty: all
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
