#include "app/cli/debug/attachment.h"

#include <fmt/format.h>

#include "app/debugger_agent.h"
#include "sim/process/inspector.h"

namespace faultline::cli {
namespace {

// debugpy looks for commands every 10 ms, and reports a blocked thread after half a second. A
// program that needs more of its own time than this waits for something else.
constexpr Duration response_time_max = 1s;
constexpr Duration response_time_step = 1ms;
constexpr int slices_per_response_max = 10'000;
// An agent may send events after its response.
constexpr int slices_after_response = 100;

}  // namespace

Result<std::unique_ptr<Attachment>> Attachment::await(harness::Replay& replay,
                                                      const harness::ProgramNode& node,
                                                      harness::Debugger kind, std::uint16_t port,
                                                      const std::function<bool()>& is_interrupted) {
  if (!replay.is_running(node))
    return Error(Errc::unreachable, node.name() + " is not running. Go to another step.");
  sim::process::Inspector& inspector = *node.machine()->inspector();
  if (!inspector.listens(harness::debugger_agent_port))
    return Error(
        Errc::unreachable,
        fmt::format("No {} listens in {}. If the program has only just started, use `next` "
                    "and try again.",
                    kind == harness::Debugger::jdwp ? "JVM" : "debugpy", node.name()));

  const DebuggerPort opened = TRY(DebuggerPort::open(port));
  fmt::print("Waiting for your debugger on 127.0.0.1:{}. Ctrl-C gives up.\n", opened.number());
  while (!is_interrupted()) {
    std::fflush(stdout);
    pollfd waiting{opened.file().number(), POLLIN, 0};
    if (::poll(&waiting, 1, -1) <= 0) continue;

    Result<Descriptor> debugger = opened.accept();
    if (!debugger) {
      fmt::print("{}\n", debugger.error().detail);
      continue;
    }
    Descriptor agent =
        TRY(inspector.connect(harness::debugger_agent_port, [&replay] { replay.interrupt(); }));
    return std::make_unique<Attachment>(replay, node,
                                        DebuggerLink(kind, *std::move(debugger), std::move(agent)));
  }
  return Error(Errc::cancelled, "No debugger has attached.");
}

Result<> Attachment::forward() {
  if (TRY(link_.pump())) node_.machine()->inspector()->wake();
  return {};
}

Result<> Attachment::serve() {
  sim::process::Machine& machine = *node_.machine();
  sim::process::Inspector& inspector = *machine.inspector();
  bool has_moved = TRY(link_.pump());
  if (!link_.wire().awaits_response()) needs_world_ = false;
  if (needs_world_ || (!has_moved && !link_.wire().awaits_response())) return {};

  inspector.set_alone(true);
  Duration waited{};
  for (int slices = 0; !needs_world_; ++slices) {
    inspector.wake();
    replay_.run_for({});
    has_moved = TRY(link_.pump());
    if (has_moved) {
      waited = {};
      slices = 0;
    } else if (!link_.wire().awaits_response()) {
      if (!inspector.is_busy() || slices >= slices_after_response) break;
    } else if (!inspector.is_busy()) {
      machine.skip_time(response_time_step);
      waited += response_time_step;
    }
    needs_world_ = waited >= response_time_max || slices >= slices_per_response_max;
  }
  return {};
}

void Attachment::end_stop() {
  sim::process::Inspector& inspector = *node_.machine()->inspector();
  inspector.set_alone(false);
  inspector.wake();
}

}  // namespace faultline::cli
