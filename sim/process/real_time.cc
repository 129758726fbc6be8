// Implements a Machine without a supervisor. The program is an ordinary child process, and the
// world waits for the wall clock.
//
// The program connects to real ports of the loopback interface. Each such connection is forwarded
// to the simulated host of the same address, so network faults still affect it.
#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>

#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>

#include "sim/process/command.h"
#include "sim/process/group_watcher.h"
#include "sim/process/network/loopback.h"
#include "sim/process/network/relay.h"
#include "sim/process/terminal.h"

namespace faultline::sim::process {
namespace {

constexpr Duration real_time_step = 2ms;
// A node that has missed its turns for this long counts as paused.
constexpr Duration pause_noticed_after = 20ms;

// A client that tries the IPv6 address of localhost first must find no server there either.
bool is_taken_on_ipv6(std::uint16_t port) {
  const sockaddr_in6 address{.sin6_family = AF_INET6,
                             .sin6_port = htons(port),
                             .sin6_flowinfo = 0,
                             .sin6_addr = in6addr_loopback,
                             .sin6_scope_id = 0};
  const Descriptor socket(::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0));
  return socket &&
         ::bind(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
             0 &&
         errno == EADDRINUSE;
}

/// The process group of one execution of the program. It ends with this object, or this process.
class ProcessGroup {
 public:
  ProcessGroup(const Command& command, const Terminal& output, const Terminal& errors)
      : watcher_(std::in_place,
                 [&] { execute(command, output.slave.number(), errors.slave.number(), [] {}); }),
        leader_(watcher_->leader()) {}
  ~ProcessGroup() {
    watcher_.reset();
    if (leader_ > 0) wait_for_exit(leader_);
  }
  ProcessGroup(const ProcessGroup&) = delete;
  ProcessGroup& operator=(const ProcessGroup&) = delete;

  bool has_started() const { return watcher_->has_started(); }
  void signal_leader(int signal) const { ::kill(leader_, signal); }
  void signal_all(int signal) const { watcher_->signal_all(signal); }
  /// The leader stays a zombie, so that no other process gets its id.
  std::optional<Exit> exit() const {
    siginfo_t end{};
    if (::waitid(P_PID, static_cast<id_t>(leader_), &end, WEXITED | WNOHANG | WNOWAIT) != 0 ||
        end.si_pid == 0)
      return std::nullopt;
    return end.si_code == CLD_EXITED ? Exit{.status = end.si_status}
                                     : Exit{.signal = end.si_status};
  }

 private:
  std::optional<GroupWatcher> watcher_;
  const pid_t leader_;
};

void read_lines(const Terminal& terminal, LineBuffer& lines) {
  char block[4096];
  for (int blocks = 0; blocks < 64; ++blocks) {
    const ssize_t count = ::read(terminal.master.number(), block, sizeof block);
    if (count <= 0) return;
    lines.add({block, static_cast<std::size_t>(count)});
  }
}

void forward(Env& env, Relay& relay, Descriptor connection, const Endpoint& peer) {
  relay.spawn([&env, &relay, peer,
               socket = std::make_shared<RelayedSocket>(RelayedSocket{std::move(connection)})] {
    if (const Result<std::unique_ptr<Stream>> stream =
            env.network.connect(peer, env.clock.now() + connect_timeout))
      relay.carry(*socket, **stream);
  });
}

class RealTimeMachine final : public Machine {
 public:
  RealTimeMachine(MachineOptions options, std::vector<Descriptor> listeners)
      : options_(std::move(options)), listeners_(std::move(listeners)) {}

  Result<Exit> run(Env& env, const OnLine& on_line) override {
    TRY(find_executable(options_.command));

    const Terminal output = TRY(Terminal::open());
    const Terminal errors = TRY(Terminal::open());
    LineBuffer output_lines(Output::standard, on_line);
    LineBuffer error_lines(Output::error, on_line);
    Condition changed;
    Relay relay(env, changed);

    const auto group = std::make_shared<ProcessGroup>(options_.command, output, errors);
    if (!group->has_started())
      return Error(Errc::resource_exhausted, "no process could be made for the program");
    running_ = group;

    for (std::optional<Exit> exit; !exit;) {
      if (std::exchange(missed_, Duration{}) >= pause_noticed_after) group->signal_all(SIGCONT);
      exit = group->exit();
      read_lines(output, output_lines);
      read_lines(errors, error_lines);

      for (std::size_t i = 0; i < listeners_.size(); ++i) {
        while (
            Descriptor accepted{::accept4(listeners_[i].number(), nullptr, nullptr, SOCK_CLOEXEC)})
          forward(env, relay, std::move(accepted), options_.served[i]);
      }

      std::vector<pollfd> files;
      relay.add_waits(files);
      ::poll(files.data(), files.size(), 0);
      relay.wake(files);
      TRY(sleep_until(env.clock.now() + real_time_step));
    }

    output_lines.finish();
    error_lines.finish();
    return group->exit().value_or(Exit{});
  }

  void terminate() override {
    if (const std::shared_ptr<ProcessGroup> group = running_.lock()) group->signal_leader(SIGTERM);
  }

  void keep_pace(Env& env) override {
    for (auto due = std::chrono::steady_clock::now();
         sleep_until(env.clock.now() + real_time_step);) {
      std::this_thread::sleep_until(due += real_time_step);
      missed_ += real_time_step;
      if (const std::shared_ptr<ProcessGroup> group = running_.lock();
          group && missed_ == pause_noticed_after)
        group->signal_all(SIGSTOP);
    }
  }

 private:
  const MachineOptions options_;
  const std::vector<Descriptor> listeners_;  // The listeners for options_.served.
  std::weak_ptr<ProcessGroup> running_;
  Duration missed_{};  // The time since the node's last turn.
};

}  // namespace

Result<std::unique_ptr<Machine>> Machine::in_real_time(MachineOptions options) {
  std::vector<Descriptor> listeners;
  for (const Endpoint& endpoint : options.served) {
    Result<Descriptor> listener = listen_on_loopback(endpoint);
    if (!listener)
      return Error(Errc::address_in_use,
                   listener.error().detail +
                       ". Stop the server that has this port: in real time the program would reach "
                       "it, and write into it");
    listeners.push_back(*std::move(listener));
    if (endpoint.host == "localhost" && is_taken_on_ipv6(endpoint.port))
      return Error(Errc::address_in_use,
                   fmt::format("a server listens on [::1]:{}. Stop it: the program would reach it",
                               endpoint.port));
  }
  return std::unique_ptr<Machine>(
      std::make_unique<RealTimeMachine>(std::move(options), std::move(listeners)));
}

}  // namespace faultline::sim::process
