// `faultline assess`: can a Kafka with these settings lose records, how long is it down, and what should be changed?
// harness/systems/kafka/assess does the work. Guide: docs/testing/assess.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"
#include "cli/common/ci_output.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct AssessOptions {
  std::string program;  // as it was called
  // Properties files; empty: none.
  std::string broker;
  std::string producer;
  std::string consumer;
  std::vector<std::string> topic;  // KEY=VALUE
  ClientOptions cluster;           // to read the settings from
  std::string topic_name;          // in that cluster; empty: there is none
  std::int64_t brokers = 0;        // 0: as the cluster has, or three
  std::int64_t racks = 0;
  std::string like = "kafka-4";
  std::string client;  // "java" or "librdkafka"; empty: as the names in the files show
  std::string commit;  // "after" or "before"; empty: after, if auto-commit is off
  std::int64_t work_ns = 0;
  std::vector<std::string> faults;  // empty: all
  std::vector<std::string> require;
  std::uint64_t seeds = 10;
  unsigned jobs = 0;  // 0: one per core
  bool table_only = false;
  std::string out = "assess-report";
  bool json = false;
  CiOptions ci;
};

ExitCode assess(const AssessOptions& options);

}  // namespace faultline::cli
