#include "cli/admin/acl.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "cli/admin/admin_command.h"
#include "cli/admin/listing.h"

namespace faultline::cli {
namespace {

using AclResource = std::pair<acl::ResourceType, std::string>;

std::vector<AclResource> acl_resources(const AclOptions& options) {
  std::vector<AclResource> resources;
  for (const std::string& name : options.topics)
    resources.emplace_back(acl::ResourceType::topic, name);
  for (const std::string& name : options.groups)
    resources.emplace_back(acl::ResourceType::group, name);
  for (const std::string& name : options.transactional_ids)
    resources.emplace_back(acl::ResourceType::transactional_id, name);
  if (options.cluster) resources.emplace_back(acl::ResourceType::cluster, acl::cluster_name);
  return resources;
}

acl::PatternType acl_pattern_type(const AclOptions& options, acl::ResourceType type) {
  if (options.covering) return acl::PatternType::match;
  return options.prefixed && type != acl::ResourceType::cluster ? acl::PatternType::prefixed
                                                                : acl::PatternType::literal;
}

std::string full_principal(const std::string& name) {
  return name.find(':') == std::string::npos ? "User:" + name : name;
}

Result<acl::Operation> parse_acl_operation(std::string_view text) {
  const auto lower = [](char letter) { return std::tolower(static_cast<unsigned char>(letter)); };
  std::string known;
  for (auto code = static_cast<int>(acl::Operation::all);
       code <= static_cast<int>(acl::Operation::two_phase_commit); ++code) {
    const auto operation = static_cast<acl::Operation>(code);
    if (std::ranges::equal(text, to_string(operation), {}, lower, lower)) return operation;
    known += fmt::format("{}{}", known.empty() ? "" : ", ", to_string(operation));
  }
  return Error(Errc::invalid_argument,
               fmt::format("--operation: expected one of {}, got '{}'", known, text));
}

/// Returns the operations that --operation, --producer and --consumer select for a resource. The
/// last two options have the same meaning as in kafka-acls.sh.
Result<std::set<acl::Operation>> acl_operations(const AclOptions& options, acl::ResourceType type) {
  using enum acl::Operation;
  std::set<acl::Operation> operations;
  for (const std::string& text : options.operations)
    operations.insert(TRY(parse_acl_operation(text)));

  const bool is_topic = type == acl::ResourceType::topic;
  if (options.producer && is_topic) operations.insert({write, describe, create});
  if (options.producer && type == acl::ResourceType::transactional_id)
    operations.insert({write, describe});
  if (options.consumer && is_topic) operations.insert({read, describe});
  if (options.consumer && type == acl::ResourceType::group) operations.insert(read);

  if (!operations.empty()) return operations;
  return Error(
      Errc::invalid_argument,
      fmt::format("no operation on the {} resource: give --operation, --producer or --consumer",
                  to_string(type)));
}

/// Returns the ACLs that the options of `add` or `remove` describe.
Result<std::vector<acl::Binding>> named_acls(const AclOptions& options) {
  const std::vector<AclResource> resources = acl_resources(options);
  if (resources.empty())
    return Error(Errc::invalid_argument, "give --topic, --group, --transactional-id or --cluster");

  const std::vector<std::string> hosts =
      options.hosts.empty() ? std::vector{std::string(acl::wildcard)} : options.hosts;
  const acl::Permission permission = options.deny ? acl::Permission::deny : acl::Permission::allow;
  std::vector<acl::Binding> bindings;
  for (const auto& [type, name] : resources) {
    const std::set<acl::Operation> operations = TRY(acl_operations(options, type));
    for (const std::string& principal : options.principals) {
      for (const std::string& host : hosts) {
        for (const acl::Operation operation : operations)
          bindings.push_back({type, name, acl_pattern_type(options, type),
                              full_principal(principal), host, operation, permission});
      }
    }
  }

  for (const acl::Binding& binding : bindings) {
    if (const Outcome<> legal = acl::check(binding); !legal)
      return Error(Errc::invalid_argument, legal.error().message);
  }
  return bindings;
}

client::ClientResult<std::vector<acl::Binding>> list_acls(const Administration& cluster,
                                                          const AclOptions& options) {
  std::vector<acl::Filter> filters;
  for (const auto& [type, name] : acl_resources(options))
    filters.push_back({type, name, acl_pattern_type(options, type)});
  if (filters.empty()) filters.emplace_back();

  std::set<std::string> principals;
  for (const std::string& principal : options.principals)
    principals.insert(full_principal(principal));

  std::set<acl::Binding> found;
  for (const acl::Filter& filter : filters) {
    const std::vector<acl::Binding> bindings =
        TRY(cluster.admin.describe_acls(filter, cluster.deadline()));
    for (const acl::Binding& binding : bindings) {
      if (principals.empty() || principals.contains(binding.principal)) found.insert(binding);
    }
  }
  return std::vector(found.begin(), found.end());
}

client::ClientResult<std::vector<acl::Binding>> change_acls(const Administration& cluster,
                                                            const AclOptions& options) {
  std::vector<acl::Binding> bindings = TRY(named_acls(options));
  if (options.action == AclOptions::Action::add) {
    TRY(cluster.admin.create_acls(bindings, cluster.deadline()));
    return bindings;
  }

  std::vector<acl::Filter> filters;
  for (const auto& [type, name, pattern_type, principal, host, operation, permission] : bindings)
    filters.push_back({type, name, pattern_type, principal, host, operation, permission});
  return cluster.admin.delete_acls(filters, cluster.deadline());
}

}  // namespace

ExitCode acl_command(const AclOptions& options) {
  return administer(
      "acl", options.client, [&](const Administration& cluster) -> client::ClientResult<ExitCode> {
        const bool lists = options.action == AclOptions::Action::list;
        const std::vector<acl::Binding> bindings =
            TRY(lists ? list_acls(cluster, options) : change_acls(cluster, options));

        Listing listing(
            {"resource", "name", "pattern", "principal", "host", "operation", "permission"});
        for (const auto& [type, name, pattern_type, principal, host, operation, permission] :
             bindings)
          listing.add({to_string(type), name, to_string(pattern_type), principal, host,
                       to_string(operation), to_string(permission)});

        if (!lists && !options.json) {
          fmt::print("{} {} ACL{}\n",
                     options.action == AclOptions::Action::add ? "added" : "removed",
                     bindings.size(), bindings.size() == 1 ? "" : "s");
        }
        if (lists || options.json || !bindings.empty()) listing.print(options.json);
        return ExitCode::ok;
      });
}

}  // namespace faultline::cli
