// Options and help of the commands that administer a cluster: topic, group, transaction, config, leaders, reassign, quorum.
#pragma once

#include <functional>

#include "cli/admin/config.h"
#include "cli/admin/group.h"
#include "cli/admin/leaders.h"
#include "cli/admin/quorum.h"
#include "cli/admin/reassign.h"
#include "cli/admin/topic.h"
#include "cli/admin/transaction.h"
#include "reports/exit_code.h"

namespace CLI {
class App;
}

namespace faultline::cli {

/// What the arguments ask for.
using Command = std::function<ExitCode()>;

struct AdminOptions {
  TopicOptions topic;
  GroupOptions group;
  TransactionOptions transaction;
  ConfigOptions config;
  LeadersOptions leaders;
  ReassignOptions reassign;
  QuorumOptions quorum;
};

/// -b and --timeout.
void add_client_options(CLI::App& sub, ClientOptions& options);

/// `options` and `command` are set when the arguments are parsed, and must still be there then.
void add_admin_commands(CLI::App& app, AdminOptions& options, Command& command);

}  // namespace faultline::cli
