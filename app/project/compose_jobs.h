// Turns the services of a Compose file that migrate a database into steps of `setup`.
#pragma once

#include "app/project/compose.h"
#include "app/project/draft.h"

namespace faultline::harness {

/// A job is known by a service that waits for its completion, or by the tool that it runs.
bool is_migration_job(const ComposeService& service, const ComposeProject& project);

/// Returns nothing if the job is neither built from the project nor has its SQL mounted.
/// `database` is the server for that SQL, or empty if it is not known.
std::vector<DraftLine> steps_of_job(const ComposeService& job, const std::string& database,
                                    const Draft& draft);

/// Returns the command of the tool whose configuration is among the files, if it is installed.
std::vector<std::string> steps_of_migration_tool(const std::vector<std::filesystem::path>& files,
                                                 const Draft& draft);

/// Returns the item of `setup` that runs a file of SQL. `server` may be empty.
std::string step_for_sql(const std::string& server, const std::filesystem::path& file);

/// Returns the path of a tool that lies beside the program, as in its virtual environment, or else
/// its name. The path begins at `directory`.
std::string tool_of_project(const std::string& name, const std::filesystem::path& directory,
                            const Draft& draft);

}  // namespace faultline::harness
