// `faultline key` creates a cluster key, installs the key in existing data directories, and
// replaces the key.
#pragma once

#include <string>

#include "reports/exit_code.h"

namespace faultline::cli {

struct KeyOptions {
  std::string file;
  std::string data;
  bool optional = false;
};

ExitCode create_key(const KeyOptions& options);
ExitCode install_key(const KeyOptions& options);
/// accept_key() and use_key() are the first two steps of replacing a key; install_key() is the
/// third.
ExitCode accept_key(const KeyOptions& options);
ExitCode use_key(const KeyOptions& options);

}  // namespace faultline::cli
