// `faultline verify`: puts a load on a running cluster while an operator or a command acts on the
// cluster, and checks what the clients saw. Guide: docs/guides/servers/verify.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"
#include "cli/common/ci_output.h"
#include "harness/report/evidence_folder.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct VerifyOptions {
  ClientOptions client;
  std::int64_t duration_ns = -1;  // The value is -1 if no duration was given.
  std::string fault;              // The fault command, or an empty string if there is none.
  bool allows_unseen_fault = false;
  bool is_open_ended = false;  // Only a signal ends the load.
  std::int64_t margin_ns = Duration(5s).count();
  std::int64_t wait_ns = Duration(1min).count();
  bool groups = false;
  bool transactions = false;
  std::string group_protocol = "classic";
  std::int32_t partitions = 0;          // If 0, the number of brokers decides.
  std::int16_t replication_factor = 0;  // If 0, the number of brokers decides.
  std::vector<std::string> settings;    // KEY=VALUE
  std::string acks = "all";
  std::uint32_t rate = 100;
  std::size_t record_bytes = 100;
  std::string prefix = "faultline-verify";
  bool keep = false;
  std::vector<std::string> promised;  // The --guarantee arguments (cli/histories/promises.h).
  std::uint64_t memory_bytes = std::uint64_t{1} << 30;
  std::string out = "verify-report";
  bool json = false;
  CiOptions ci;
  std::string program;  // The name by which the program was invoked.
  std::string command;  // The command line, including its arguments.

  std::string report_file() const { return out + "/report.html"; }
  std::string history_file() const { return out + "/history.jsonl"; }
  std::string fault_log() const { return out + "/" + harness::fault_log_name; }
};

ExitCode verify(VerifyOptions options);

}  // namespace faultline::cli
