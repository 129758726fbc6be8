#include "tests/bench/process_cluster.h"

#include <nlohmann/json.hpp>

namespace faultline::bench {
namespace {

// The brokers of `faultline cluster` outlive their parent. $0 is the program, $1 the directory.
constexpr const char* stopper_script =
    R"(trap 'kill $! 2>/dev/null; exec "$0" cluster down --dir "$1" >/dev/null' INT TERM HUP; sleep infinity & echo; wait)";

}  // namespace

Result<ProcessCluster> ProcessCluster::start(std::int32_t brokers,
                                             const std::vector<std::string>& settings,
                                             const std::string& parent, Duration sync_delay) {
  TemporaryDirectory directory = TRY(TemporaryDirectory::make(parent));
  ChildProcess stopper =
      TRY(ChildProcess::start({"sh", "-c", stopper_script, faultline_program(), directory.path()}));
  TRY(stopper.read_line());
  ProcessCluster cluster(std::move(directory), std::move(stopper));
  std::vector<std::string> command{
      "env", "FAULTLINE_SYNC_DELAY=" + std::to_string(sync_delay.count()) + "ns",
      faultline_program()};
  command.insert(command.end(), {"cluster", "up", "--dir", cluster.directory_.path(), "--brokers",
                                 std::to_string(brokers)});
  for (const std::string& setting : settings) command.push_back("--set=" + setting);
  ChildProcess up = TRY(ChildProcess::start(command));
  TRY(up.wait());
  TRY(cluster.find_nodes());
  return cluster;
}

Result<> ProcessCluster::find_nodes() {
  ChildProcess status = TRY(ChildProcess::start(
      {faultline_program(), "cluster", "status", "--json", "--dir", directory_.path()}));
  std::string text;
  while (const Result<std::string> line = status.read_line()) text += *line;
  TRY(status.wait());
  const nlohmann::json json = nlohmann::json::parse(text);
  for (const nlohmann::json& node : json.at("nodes")) {
    bootstrap_.push_back(TRY(parse_endpoint(node.at("address").get<std::string>())));
    pids_.push_back(node.at("pid").get<pid_t>());
  }
  return {};
}

Result<double> ProcessCluster::processor_seconds() const {
  double all = 0;
  for (const pid_t pid : pids_) all += TRY(bench::processor_seconds(pid));
  return all;
}

}  // namespace faultline::bench
