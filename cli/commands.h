// These functions add the commands of `faultline` to its command line. Each is defined in the
// options.cc of its folder. cli/testing/options.h has the commands that other programs share.
#pragma once

#include <string>
#include <vector>

#include "cli/client/client_session.h"
#include "cli/common/command_line.h"

namespace faultline::harness {
class System;
}

namespace faultline::cli {

/// Adds the options of every command that connects to a cluster, such as -b and --timeout.
void add_client_options(CLI::App& sub, ClientOptions& options);

/// Adds a command of `app/` to a program that lacks it. It says how to get it, and fails.
void add_absent_command(CLI::App& app, CommandLine& line, const std::string& name,
                        const std::string& summary);

void add_admin_commands(CLI::App& app, CommandLine& line);
void add_doctor_command(CLI::App& app, CommandLine& line);
void add_assess_command(CLI::App& app, CommandLine& line);
void add_client_commands(CLI::App& app, CommandLine& line);
void add_cluster_commands(CLI::App& app, CommandLine& line);
void add_conformance_command(CLI::App& app, CommandLine& line);
void add_history_commands(CLI::App& app, CommandLine& line);
void add_node_commands(CLI::App& app, CommandLine& line);
/// `project_file_schema` is null in a program without `app/`.
void add_reference_commands(CLI::App& app, CommandLine& line,
                            const std::vector<const harness::System*>& systems,
                            std::string (*project_file_schema)());
void add_verify_command(CLI::App& app, CommandLine& line);
void add_zookeeper_commands(CLI::App& app, CommandLine& line);

}  // namespace faultline::cli
