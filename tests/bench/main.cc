// The benchmark program, which `./dev bench` builds and runs. It prints measurements with their
// goals and the machine's own limit.
//
// The exit status is 2 for bad usage and 5 for an internal error. A missed goal still gives status
// 0, because a busy machine is not an error.
#include <fmt/core.h>

#include <cstdio>
#include <string>
#include <string_view>

#include "reports/exit_code.h"
#include "tests/bench/broker_bench.h"
#include "tests/bench/checkers_bench.h"
#include "tests/bench/cluster_bench.h"
#include "tests/bench/coordinators_bench.h"
#include "tests/bench/sim_bench.h"

namespace faultline::bench {
namespace {

ExitCode usage() {
  std::fputs(
      "usage: ./dev bench sim|broker|cluster|coordinators|checkers [--json]\n"
      "       faultline_bench coordinators --bootstrap HOST:PORT    measures that empty cluster of "
      "three brokers\n",
      stderr);
  return ExitCode::usage;
}

ExitCode print(const Result<BenchResult>& result, bool json) {
  if (!result) {
    fmt::print(stderr, "bench: {}\n", to_string(result.error()));
    return ExitCode::internal;
  }
  fmt::print("{}", json ? result->to_json() + "\n" : result->to_text());
  return ExitCode::ok;
}

ExitCode measure(int argc, char** argv) {
  std::string_view name;
  std::string bootstrap;
  bool json = false;
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word == "--json") {
      json = true;
    } else if (word == "--bootstrap" && name == "coordinators" && i + 1 < argc) {
      bootstrap = argv[++i];
    } else if (name.empty()) {
      name = word;
    } else {
      return usage();
    }
  }
  const auto progress = [](std::string_view doing) { fmt::print(stderr, "{} ...\n", doing); };
  if (name == "sim") return print(run_sim_bench(), json);
  if (name == "broker") return print(run_broker_bench(progress), json);
  if (name == "cluster") return print(run_cluster_bench(progress), json);
  if (name == "coordinators") return print(run_coordinators_bench(bootstrap, progress), json);
  if (name == "checkers") return print(run_checkers_bench(), json);
  return usage();
}

}  // namespace
}  // namespace faultline::bench

int main(int argc, char** argv) { return static_cast<int>(faultline::bench::measure(argc, argv)); }
