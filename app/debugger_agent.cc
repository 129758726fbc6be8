#include "app/debugger_agent.h"

#include <fmt/format.h>

#include "app/model/applications.h"
#include "app/run/python_hook.h"
#include "sim/process/machine.h"

namespace faultline::harness {
namespace {

// Only the first Python process listens. A separate adapter would look for its peer in
// /proc/net/tcp, which has no simulated connection.
constexpr std::string_view start_debugpy = R"(
if port := os.environ.pop("FAULTLINE_DEBUGPY_PORT", None):
    try:
        import debugpy
    except ImportError:
        print(f"debugpy is missing; run {sys.executable} -m pip install debugpy", file=sys.stderr)
        os._exit(1)
    debugpy.listen(("127.0.0.1", int(port)), in_process_debug_adapter=True)
)";

std::string variables_for(Debugger debugger) {
  if (debugger == Debugger::jdwp)
    return fmt::format(
        R"(JAVA_TOOL_OPTIONS="$JAVA_TOOL_OPTIONS -agentlib:jdwp=transport=dt_socket,server=y,)"
        R"(suspend=n,quiet=y,address=127.0.0.1:{}")",
        debugger_agent_port);
  return fmt::format(R"(PYTHONPATH="{}${{PYTHONPATH:+:$PYTHONPATH}}" FAULTLINE_DEBUGPY_PORT={} )"
                     "PYDEVD_DISABLE_FILE_VALIDATION=1",
                     sim::process::files_directory, debugger_agent_port);
}

}  // namespace

// The variables are set by the command, because the set-up and the queries must not load an agent.
Scenario with_debugger_agent(Scenario scenario, Debugger debugger) {
  for (Program& program : programs_of(scenario)) {
    if (program.role() != Role::client) continue;
    const std::string script = "export " + variables_for(debugger) + R"(; exec "$@")";
    program.command.insert(program.command.begin(), {"/bin/sh", "-c", script, "sh"});
    if (debugger == Debugger::debugpy)
      program.files[python_hook_file] = {python_hook(start_debugpy)};
  }
  return scenario;
}

}  // namespace faultline::harness
