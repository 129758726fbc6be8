#include "harness/app/run/thread_dumper.h"

#include <csignal>

#include "harness/app/dependencies/dependencies.h"
#include "harness/app/run/python_hook.h"

namespace faultline::harness {
namespace {

// Both times together are shorter than the timeouts of the common clients.
constexpr Duration time_until_release = 200ms;
constexpr Duration time_after_release = 1500ms;
constexpr Duration printing_time = 1s;
constexpr std::size_t dump_lines_max = 100'000;

// faulthandler also sees a thread that is blocked in an extension module. The coroutines of asyncio
// are not on any thread's stack.
constexpr std::string_view python_dumper = R"(import faulthandler, signal

def dump_tasks(*_):
    asyncio = sys.modules.get("asyncio")
    for task in asyncio.all_tasks() if asyncio and asyncio._get_running_loop() else ():
        lines, awaited = [], task.get_coro()
        while frame := getattr(awaited, "cr_frame", None):
            code = frame.f_code
            lines.append(f'  File "{code.co_filename}", line {frame.f_lineno} in {code.co_name}\n')
            awaited = awaited.cr_await
        os.write(2, "".join(["Thread of a task:\n", *reversed(lines)]).encode())

signal.signal(signal.SIGQUIT, dump_tasks)
faulthandler.register(signal.SIGQUIT, file=2, chain=True)
)";

// Node has no thread that waits. So this keeps the last stack with a frame outside node_modules at
// which a promise was made, and prints it in Python's format.
constexpr std::string_view node_hook = R"(Error.stackTraceLimit = 40;
const place = /at (?:async )?(?:(.*) \()?(?:file:\/\/)?(\/[^():]*):(\d+):\d+\)?$/;
let last = [];
require("v8").promiseHooks.onInit(() => {
  const frames = new Error().stack.split("\n").map((line) => place.exec(line))
    .filter((frame) => frame && frame[2] != __filename);
  if (frames.some((frame) => !frame[2].includes("/node_modules/"))) last = frames;
});
process.on("SIGQUIT", () => {
  const lines = last.map((f) => `  File "${f[2]}", line ${f[3]} in ${f[1] ?? "<anonymous>"}\n`);
  require("fs").writeSync(2, "Last stack of Node:\n" + lines.join(""));
});
)";

bool is_probe_of_file(std::string_view name) {
  const RequestKind* kind = kind_with_probe(name);
  return kind != nullptr && is_of_file(*kind);
}

}  // namespace

void ThreadDumper::prepare(sim::process::MachineOptions& options) {
  options.files[python_hook_file] = python_hook(python_dumper);
  options.files["last-stack.cjs"] = node_hook;
  const std::string folder = sim::process::files_directory;
  prepend_to_variable(options.command.environment, "PYTHONPATH", folder, ":");
  prepend_to_variable(options.command.environment, "NODE_OPTIONS",
                      "--require " + folder + "/last-stack.cjs", " ");
}

std::optional<Time> ThreadDumper::hold_until(const Probe& probe, const Reached& reached,
                                             const ProgramStart& sender) {
  // A fault at a later request would end the process before the dump.
  if (sender_ != nullptr) return reached.at;
  if (probe.name != request_.probe || reached.occurrence != request_.occurrence ||
      sender.node != request_.node) {
    // The dumper's code shifts the times, so the kill at a file might come before its call.
    const bool is_at_file = is_probe_of_file(request_.probe) && is_probe_of_file(probe.name);
    return is_at_file ? std::optional(reached.at) : std::nullopt;
  }
  sender_ = &sender;
  dump_at_ = reached.at + time_until_release + time_after_release;
  return releases_ ? reached.at + time_until_release : dump_at_ + 2 * printing_time;
}

void ThreadDumper::tick(Time now, const ProgramNode& node) {
  if (node.name() != request_.node || now < dump_at_) return;
  if (!std::exchange(is_requested_, true))
    is_done_ = sender_->ended || !node.machine()->signal_handlers(SIGQUIT);
  if (now >= dump_at_ + printing_time) is_done_ = true;
}

bool ThreadDumper::take_line(const ProgramNode& node, std::string_view line) {
  if (!is_requested_ || is_done_ || node.name() != request_.node) return false;
  if (lines_.size() < dump_lines_max) lines_.emplace_back(line);
  return true;
}

}  // namespace faultline::harness
