#include "cli/admin/user.h"

#include <fmt/core.h>
#include <unistd.h>

#include <iostream>

#include "broker/client/admin/admin_users.h"
#include "broker/client/security.h"
#include "cli/admin/admin_command.h"
#include "cli/admin/listing.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

bool is_chosen(const UserOptions& options, sasl::Mechanism mechanism) {
  return options.mechanism.empty() || options.mechanism == to_string(mechanism);
}

/// Returns the password from the options, or reads it from stdin. A terminal does not echo the
/// password.
Secret read_password(const UserOptions& options) {
  if (!options.password.empty()) return options.password;
  std::string password;
  if (::isatty(STDIN_FILENO) == 0) {
    std::getline(std::cin, password);
  } else if (const char* typed = ::getpass(("Password for " + options.name + ": ").c_str())) {
    password = typed;
  }
  return Secret(std::move(password));
}

client::ClientResult<> list_users(const Administration& cluster, client::UserAdmin& users,
                                  const UserOptions& options) {
  const std::vector<std::string> named(options.name.empty() ? 0 : 1, options.name);
  Listing listing({"user", "mechanism", "iterations"});
  for (const client::UserCredential& credential : TRY(users.describe(named, cluster.deadline())))
    listing.add({credential.user, to_string(credential.mechanism), credential.iterations});
  listing.print(options.json);
  return {};
}

client::ClientResult<> set_user(const Administration& cluster, client::UserAdmin& users,
                                const UserOptions& options) {
  const Secret password = read_password(options);
  if (password.empty())
    return Error(Errc::invalid_argument, "expected a password, on stdin or with --password");
  for (const sasl::Mechanism mechanism :
       {sasl::Mechanism::scram_sha_256, sasl::Mechanism::scram_sha_512}) {
    if (!is_chosen(options, mechanism)) continue;
    TRY(users.set_password({options.name, mechanism, options.iterations}, password.reveal(),
                           cluster.deadline()));
    print_line(stdout, "set the {} password of {}", to_string(mechanism), options.name);
  }
  return {};
}

/// Only an administrator can delete users. So the last administrator can be deleted only by that
/// same user, wherever the other administrators have their passwords or certificates.
bool deletes_own_login(const Administration& cluster, const UserOptions& options) {
  const client::ClientSecurity* login = cluster.config.connection.security.get();
  return login != nullptr && is_scram(login->mechanism) && login->user == options.name &&
         is_chosen(options, login->mechanism);
}

client::ClientResult<> delete_user(const Administration& cluster, client::UserAdmin& users,
                                   const UserOptions& options) {
  if (!options.force && deletes_own_login(cluster, options)) {
    return Error(Errc::invalid_argument,
                 fmt::format("this command is logged in as {}, who may be the last administrator: "
                             "log in as another administrator, or add --force",
                             options.name));
  }

  // If no mechanism is given, it is enough that one of the two passwords exists. Both deletions are
  // tried without a lookup, because the brokers' description of the user may be stale.
  client::ClientResult<> outcome = client::ClientError(protocol::ErrorCode::resource_not_found,
                                                       options.name + " has no such password");
  for (const sasl::Mechanism mechanism :
       {sasl::Mechanism::scram_sha_256, sasl::Mechanism::scram_sha_512}) {
    if (!is_chosen(options, mechanism)) continue;
    const client::ClientResult<> deleted =
        users.remove(options.name, mechanism, cluster.deadline());
    if (!deleted && deleted.error().code == protocol::ErrorCode::resource_not_found) continue;
    TRY(deleted);
    outcome = {};
    print_line(stdout, "deleted the {} password of {}", to_string(mechanism), options.name);
  }
  return outcome;
}

}  // namespace

ExitCode user(const UserOptions& options) {
  return administer("user", options.client,
                    [&](const Administration& cluster) -> client::ClientResult<ExitCode> {
                      client::UserAdmin users(cluster.admin, cluster.secrets);
                      if (options.action == UserOptions::Action::list) {
                        TRY(list_users(cluster, users, options));
                      } else if (options.action == UserOptions::Action::set) {
                        TRY(set_user(cluster, users, options));
                      } else {
                        TRY(delete_user(cluster, users, options));
                      }
                      return ExitCode::ok;
                    });
}

}  // namespace faultline::cli
