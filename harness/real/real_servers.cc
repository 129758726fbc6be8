#include "harness/real/real_servers.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "harness/campaign/private_files.h"
#include "harness/real/server_process.h"
#include "harness/run/restart_plan.h"
#include "harness/scenario/text_values.h"
#include "sim/process/network/loopback.h"
#include "sim/process/terminal.h"
#include "sim/proxy/free_port.h"

namespace faultline::harness {
namespace {

constexpr Duration restart_by_operator = 500ms;
constexpr Duration exit_poll_interval = 1ms;
// With io_uring, the kernel closes the listeners of a dead process a little later.
constexpr Duration port_release_timeout = 5s;
constexpr Duration ready_timeout_min = 30s;
constexpr std::size_t kept_lines_max = 20'000;

class RealServer {
 public:
  RealServer(Run& run, sim::proxy::Proxy& proxy, const std::string& folder, std::size_t index)
      : run_(run),
        proxy_(proxy),
        folder_(folder),
        name_(run.topology.servers[index]),
        host_("127.0.0." + std::to_string(2 + index)),
        node_(run.world.add_node(name_, {name_, host_}, [this](Env& env) { live(env); },
                                 {.disk = {}, .clock = {}, .start = false})) {}

  const std::string& name() const { return name_; }
  const std::string& host() const { return host_; }
  bool is_ready() const { return is_ready_; }
  bool is_running() const { return run_.world.is_running(node_); }
  std::uint64_t starts() const { return starts_; }
  /// Says how the server has first failed without a fault. Empty if it has not.
  const std::string& failure() const { return failure_; }

  void start(std::vector<sim::proxy::Route> routes, std::vector<std::string> arguments,
             decltype(RealPlan::on_line) on_line) {
    on_line_ = std::move(on_line);
    routes_ = std::move(routes);
    arguments_ = std::move(arguments);
    run_.world.restart(node_, Duration{});
  }
  void stop(Duration restart_after) {
    is_ready_ = false;
    restart_.emplace(run_, restart_after);
    signal(SIGTERM);
  }
  void signal(int number) const {
    if (is_started_) process_->signal(number);
  }

 private:
  void live(Env& env) {
    restart_.reset();
    const Result<sim::process::Exit> exit = serve(env);
    if (!exit && exit.error() == Errc::cancelled) return;

    // SIGTERM ends a process that has not installed its handler yet.
    const bool has_stopped = exit && restart_ && (exit->succeeded() || exit->signal == SIGTERM);
    if (!has_stopped) fail(exit ? how_it_ended(*exit) : exit.error().detail);
    const RestartPlan restart = restart_.value_or(RestartPlan(run_, restart_by_operator));
    run_.world.restart(node_, std::max(restart.delay(run_), tick));
  }

  Result<sim::process::Exit> serve(Env& env) {
    TRY(await_previous_process(env));
    if (restart_) return sim::process::Exit{};  // It was stopped before it had started.
    // A server connects to its own address as soon as it starts, so the ports are opened first.
    sim::proxy::ProxyNode node(proxy_, env);
    for (const sim::proxy::Route& route : routes_) TRY(node.open(route));
    process_ = TRY(ServerProcess::start(*run_.scenario.real, folder_, arguments_));
    node.set_process(process_->id());
    is_started_ = true;
    ++starts_;

    TaskGroup tasks(env.tasks);
    tasks.spawn("readiness", [&] { follow_readiness(node); });

    // Killing the node unwinds this fiber.
    struct Kill {
      RealServer& server;
      bool has_seen_exit = false;
      ~Kill() {
        // A paused node does not notice that its process has died.
        const std::optional<sim::process::Exit> exit = server.process_->exit();
        if (exit && !has_seen_exit && !server.restart_) server.fail(server.how_it_ended(*exit));
        server.signal(SIGKILL);
        server.is_started_ = server.is_ready_ = false;
      }
    };
    Kill kill{*this};

    TRY(read_output(node));
    while (!process_->exit()) TRY(sleep_until(env.clock.now() + exit_poll_interval));
    kill.has_seen_exit = true;
    return *process_->exit();
  }

  // It goes on reading after the server is ready, because a full socket would block the sender.
  void follow_readiness(sim::proxy::ProxyNode& node) {
    ReadinessListener& readiness = process_->readiness();
    while (node.await(readiness.socket(), POLLIN))
      is_ready_ = readiness.has_heard_ready() && is_started_ && !restart_;
  }

  Result<> await_previous_process(Env& env) {
    if (process_ == nullptr) return {};
    while (!process_->exit()) TRY(sleep_until(env.clock.now() + exit_poll_interval));
    const auto is_free = [](const sim::proxy::Route& route) {
      return sim::process::listen_on_loopback(route.back).has_value();
    };
    const Time deadline = env.clock.now() + port_release_timeout;
    while (!std::ranges::all_of(routes_, is_free) && env.clock.now() < deadline)
      TRY(sleep_until(env.clock.now() + exit_poll_interval));
    return {};
  }

  Result<> open_route(sim::proxy::ProxyNode& node, std::string_view ports) {
    std::uint16_t usual = 0;
    std::uint16_t back = 0;
    if (!(std::istringstream(std::string(ports)) >> usual >> back)) return Error(Errc::malformed);
    const Endpoint front{host_, TRY(sim::proxy::FreePorts().next())};
    TRY(node.open({front, {"127.0.0.1", back}, usual}));

    // The rename keeps a peer from reading half of the address.
    std::ofstream(folder_ + "/route.new") << front.host << ' ' << front.port;
    std::error_code failure;
    std::filesystem::rename(folder_ + "/route.new", folder_ + "/" + route_file({name_, usual}),
                            failure);
    return failure ? Result<>(Error(Errc::io_error, failure.message())) : Result<>();
  }

  Result<> read_output(sim::proxy::ProxyNode& node) {
    const sim::process::OnLine on_line = [&](sim::process::Output, std::string_view line) {
      // The server's own code may have left its last line unfinished.
      if (const std::size_t at = line.find(listening_prefix); at != std::string_view::npos) {
        if (const Result<> opened = open_route(node, line.substr(at + listening_prefix.size()));
            !opened)
          fail("the proxy could not open a port for it: " + to_string(opened.error()));
        return;
      }
      if (on_line_ && on_line_(name_, line)) return;
      last_line_ = line;
      std::vector<PrintedLine>& log = run_.result.program.logs[name_];
      if (log.size() < kept_lines_max) log.push_back({run_.world.now(), last_line_});
    };
    sim::process::LineBuffer lines(sim::process::Output::standard, on_line);
    last_line_.clear();
    for (char block[4096];;) {
      TRY(node.await(process_->output(), POLLIN));
      const ssize_t count =
          TEMP_FAILURE_RETRY(::read(process_->output().number(), block, sizeof block));
      if (count <= 0) break;
      lines.add({block, static_cast<std::size_t>(count)});
    }
    lines.finish();
    return {};
  }

  std::string how_it_ended(const sim::process::Exit& exit) const {
    return (exit.signal != 0 ? fmt::format("it got signal {} ({}) from outside the scenario",
                                           exit.signal, ::strsignal(exit.signal))
                             : fmt::format("it ended with status {}", exit.status)) +
           (last_line_.empty() ? "" : ", and had last printed: " + last_line_);
  }

  void fail(const std::string& how) {
    if (failure_.empty()) failure_ = how;
    run_.events.add({"server.gave_up", name_, "failed: " + how});
    if (run_.began() == Time{}) return;  // RealServers reports a failed set-up.
    run_.report({.anomaly = std::string(checkers::anomaly::server_exited),
                 .sentence = name_ + " failed: " + how});
  }

  // The node must have ended before it can start again.
  static constexpr Duration tick = 1us;

  Run& run_;
  sim::proxy::Proxy& proxy_;
  const std::string& folder_;
  const std::string name_;
  const std::string host_;
  const sim::NodeId node_;
  // These members are constant after start().
  std::vector<sim::proxy::Route> routes_;
  std::vector<std::string> arguments_;
  decltype(RealPlan::on_line) on_line_;

  std::unique_ptr<ServerProcess> process_;  // The latest one, which may have ended.
  bool is_started_ = false;
  bool is_ready_ = false;
  std::optional<RestartPlan> restart_;  // Set once a fault has asked the process to stop.
  std::uint64_t starts_ = 0;
  std::string last_line_;
  std::string failure_;
};

class RealServers final : public Servers {
 public:
  RealServers(Run& run, std::vector<std::uint16_t> usual_ports,
              std::function<Result<RealPlan>(const ServerRoutes&)> plan)
      : run_(run),
        usual_ports_(std::move(usual_ports)),
        plan_(std::move(plan)),
        folder_(run.scenario.real->folder + "/" + std::to_string(::getpid())),
        proxy_(run.world) {
    for (std::size_t i = 0; i < run.topology.servers.size(); ++i)
      servers_.emplace_back(run, proxy_, folder_, i);
  }
  ~RealServers() override {
    servers_.clear();
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
  }
  RealServers(const RealServers&) = delete;
  RealServers& operator=(const RealServers&) = delete;

  bool await_ready() override {
    const bool is_first = !were_ready_;
    const auto report = [&](const std::string& sentence) {
      run_.report({.anomaly = std::string(is_first ? checkers::anomaly::unexpected_error
                                                   : checkers::anomaly::no_progress),
                   .sentence = sentence,
                   .variant = "server-not-ready"});
      return false;
    };
    if (const Result<> started = is_first ? start() : Result<>(); !started)
      return report("the real servers could not be set up: " + started.error().detail);

    const auto has_failed = [&](const RealServer& one) {
      return is_first && !one.failure().empty();
    };
    const Duration bound = std::max(run_.scenario.liveness_bound, ready_timeout_min);
    run_.wait_until([&] { return are_ready() || std::ranges::any_of(servers_, has_failed); },
                    after(run_.world.now(), bound));

    if (const auto failed = std::ranges::find_if(servers_, has_failed); failed != servers_.end())
      return report(failed->name() + " did not start: " + failed->failure());
    if (const auto late = std::ranges::find_if_not(servers_, &RealServer::is_ready);
        late != servers_.end())
      return report(fmt::format("{} is not ready {} after {}", late->name(), format_duration(bound),
                                is_first ? "its start: it has not sent READY=1 to NOTIFY_SOCKET"
                                         : "all faults had ended"));
    check_bypass();
    return were_ready_ = true;
  }

  bool on_fault(const FaultSpec& fault, const std::string& node) override {
    const auto server = std::ranges::find(servers_, node, &RealServer::name);
    if (server != servers_.end() && fault.kind == FaultKind::stop)
      server->stop(fault.restart_after->low);
    return server != servers_.end();
  }

  void on_pause(const std::string& node, bool is_paused) override {
    const auto server = std::ranges::find(servers_, node, &RealServer::name);
    if (server != servers_.end()) server->signal(is_paused ? SIGSTOP : SIGCONT);
  }

  Duration clock_lag() const override { return proxy_.lag_max(); }

  bool are_ready() const override { return std::ranges::all_of(servers_, &RealServer::is_ready); }
  std::uint64_t starts() const override {
    std::uint64_t starts = 0;
    for (const RealServer& server : servers_) starts += server.starts();
    return starts;
  }

  void check() override {
    run_.result.metrics.push_back({"server_starts", "starts of servers", starts()});
    if (const auto lost_ms = static_cast<std::uint64_t>(proxy_.time_lost() / 1ms); lost_ms > 0)
      run_.result.metrics.push_back(
          {"stalled_ms", "ms in which the clients and the network got no processor", lost_ms});
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows;
    for (const RealServer& server : servers_) {
      const char* const not_ready = server.is_running() ? "is not ready" : "is down";
      rows.push_back({server.name(), server.is_ready() ? "is ready" : not_ready});
    }
    return rows;
  }

 private:
  Result<> start() {
    TRY(proxy_.bypass());  // Fails early on a kernel that cannot say who has made a connection.
    sim::proxy::FreePorts ports;
    ServerRoutes routes;
    for (const RealServer& server : servers_) {
      for (const std::uint16_t usual : usual_ports_) {
        const Endpoint front{server.host(), TRY(ports.next())};
        routes[server.name()].push_back({front, {"127.0.0.1", TRY(ports.next())}, usual});
      }
    }

    const RealPlan plan = TRY(plan_(routes));
    for (const auto& [name, text] : plan.files) TRY(write_file(name, text));
    for (const std::vector<std::string>& command : plan.set_up) TRY(run_once(command));

    // Records get the clients' wall time, which the servers compare with their own.
    const Duration wall_time = std::chrono::system_clock::now().time_since_epoch();
    proxy_.skip_idle_time();
    run_.world.advance_wall_clocks(wall_time - run_.world.options().wall_start.time_since_epoch());
    for (RealServer& server : servers_)
      server.start(routes[server.name()], plan.servers.at(server.name()), plan.on_line);
    return {};
  }

  Result<> write_file(const std::string& name, const std::string& text) const {
    const std::filesystem::path path = std::filesystem::path(folder_) / name;
    TRY(create_private_folder(folder_));
    TRY(create_private_folder(path.parent_path()));
    return write_private_file(path, text);
  }

  // The command is a ServerProcess too, so that it ends with this process.
  Result<> run_once(const std::vector<std::string>& command) const {
    const auto process = TRY(ServerProcess::start(*run_.scenario.real, folder_, command));
    std::string output;
    char block[1024];
    for (ssize_t count = 0;
         (count = TEMP_FAILURE_RETRY(::read(process->output().number(), block, sizeof block))) > 0;)
      output.append(block, static_cast<std::size_t>(count));
    if (process->wait().succeeded()) return {};
    return Error(Errc::io_error, "`faultline " + command.front() + "` said: " + output);
  }

  // A fault between two servers that talk directly would be accepted and do nothing.
  void check_bypass() {
    const Result<std::string> bypass = proxy_.bypass();
    if (bypass && bypass->empty()) return;
    run_.report({.anomaly = std::string(checkers::anomaly::unexpected_error),
                 .sentence = bypass ? *bypass : bypass.error().detail,
                 .variant = "proxy-bypassed"});
  }

  Run& run_;
  const std::vector<std::uint16_t> usual_ports_;
  const std::function<Result<RealPlan>(const ServerRoutes&)> plan_;
  const std::string folder_;
  sim::proxy::Proxy proxy_;
  std::deque<RealServer> servers_;
  bool were_ready_ = false;
};

}  // namespace

std::unique_ptr<Servers> add_real_servers(
    Run& run, std::vector<std::uint16_t> usual_ports,
    std::function<Result<RealPlan>(const ServerRoutes&)> plan) {
  ENSURE(run.scenario.real.has_value());
  return std::make_unique<RealServers>(run, std::move(usual_ports), std::move(plan));
}

}  // namespace faultline::harness
