// `faultline init` writes faultline.toml. Its parts are in app/project and
// app/init.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct InitOptions {
  std::string program;  // The name by which Faultline itself was invoked.
  std::vector<std::string> command;
  std::vector<std::string> compose_files;
  std::string service;
  std::vector<std::string> profiles;
  std::vector<std::string> variables;  // NAME=VALUE
  std::vector<std::string> with;
  std::string sample;  // A file, or the record itself.
  std::string reads;
  std::vector<std::string> writes;
  std::vector<std::string> checks;
  std::vector<std::string> setup;
  std::int64_t run_time_ns = 120'000'000'000;
  std::string name;
  bool no_compose = false;
  bool no_watch = false;
  bool print = false;
  bool force = false;
};

ExitCode init_project(const InitOptions& options);

}  // namespace faultline::cli
