// The environment of servers under test and of their clients. It has a few constants, PATH, and the
// variables that the scenario names. Even an unused variable changes the run of a Go program, so a
// report could otherwise not be replayed in another shell.
#pragma once

#include "harness/programs/program_spec.h"
#include "sim/process/machine.h"

namespace faultline::harness {

/// Writes into `program` what it would take from this process: the working directory, PATH, and the
/// directories of `mounts`. A report then has them, but not the values of `inherit_environment`. A
/// directory that was recorded on another machine, and does not exist here, gives place to the
/// working directory.
void record_environment(ProgramSpec& program, bool is_from_report);

/// Reports each variable of `inherit_environment` and `mounts` that has no value.
void check_environment(const ProgramSpec& program, const std::string& path, Problems& problems);

/// Like machine_options(), with the fixed environment. `run` decides what the supervisor notes.
sim::process::MachineOptions fixed_machine_options(const Run& run, ProgramSpec program,
                                                   const std::string& name,
                                                   const TemplateNames& names);

}  // namespace faultline::harness
