// `faultline produce TOPIC` sends one record for each line of stdin.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct ProduceOptions {
  ClientOptions client;
  std::string topic;
  std::string key_separator;  // The text between key and value. If empty, lines have no key.
  std::optional<std::int32_t> partition;
  std::string compression = "none";             // none, gzip, snappy, lz4, zstd
  std::string acks = "all";                     // 0, 1, all
  std::optional<std::string> transactional_id;  // If set, all lines are sent in one transaction.
  std::int32_t transaction_timeout_ms = 60'000;
  bool abort = false;    // If true, the transaction is aborted instead of committed.
  bool verbose = false;  // If true, the partition and offset of each record are printed.
};

ExitCode produce(const ProduceOptions& options);

}  // namespace faultline::cli
