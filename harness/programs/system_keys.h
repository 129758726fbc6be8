// The keys that make a test one of a whole system: its clients and its checks. One application of
// a scenario has them. The reference is docs/guides/applications/systems.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/programs/channel.h"
#include "harness/scenario/fields.h"

namespace faultline::harness {

/// An invariant of the user's. Each row or line that it gives is a violation.
struct Check {
  std::string name{};
  IoChannel query{};    // SERVER:STATEMENT, SERVICE:COMMAND or sh:COMMAND.
  bool always = false;  // It must also hold during the faults.
  /// A status other than 0 is the violation, and the lines are only a log, as at Antithesis.
  bool by_status = false;
  bool after_clients = false;  // It is skipped unless each client has ended by itself.

  bool operator==(const Check&) const = default;
};

/// A command that sends requests to the services, and then ends.
struct ClientCommand {
  std::vector<std::string> command{};
  std::int64_t count = 1;  // So many processes run at once.
  std::int64_t runs = 1;   // Each is started so many times in a row.
  bool alone = false;      // No other client runs beside it.
  bool once = false;       // It is not run again during and after the faults.
  bool by_status = false;  // See Check.

  bool operator==(const ClientCommand&) const = default;
};

struct SystemKeys {
  std::vector<std::string> prepare;  // These shell commands run when the services are ready.
  std::vector<ClientCommand> clients;
  std::vector<Check> checks;

  bool operator==(const SystemKeys&) const = default;
};

void describe(Fields& fields, Check& check);
void describe(Fields& fields, ClientCommand& client);

/// Returns the text of each command and query.
std::vector<std::string> commands_in(const SystemKeys& keys);

}  // namespace faultline::harness
