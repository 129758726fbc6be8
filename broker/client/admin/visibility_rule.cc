#include "broker/client/admin/visibility_rule.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <optional>

namespace faultline::client {
namespace {

using protocol::ErrorCode;

ResourceNames names_missing_from(const ResourceNames& names, const ResourceNames& known) {
  ResourceNames missing;
  std::ranges::set_difference(names, known, std::inserter(missing, missing.end()));
  return missing;
}

/// Returns names such that every possible name is covered by the same patterns as one of them.
/// Returns nothing if the patterns use every separator.
std::optional<ResourceNames> one_name_per_class(const std::vector<acl::Binding>& acls) {
  constexpr std::string_view separators = "~#!%&+=?@^|;<>";
  const auto separator = std::ranges::find_if(separators, [&](char letter) {
    return std::ranges::none_of(acls, [&](const auto& one) { return one.name.contains(letter); });
  });
  if (separator == separators.end()) return std::nullopt;

  // No pattern has the separator, so no longer prefix and no literal covers a name that goes on
  // with it.
  const std::string any = std::string(1, *separator) + "any";
  ResourceNames names{any};
  for (const acl::Binding& one : acls) {
    if (one.pattern_type == acl::PatternType::prefixed) {
      names.insert(one.name + any);
    } else if (one.name != acl::wildcard) {
      names.insert(one.name);
    }
  }
  return names;
}

std::string_view plural_of(acl::ResourceType type) {
  return type == acl::ResourceType::topic ? "topics" : "transactional ids";
}

ErrorCode denial_code_of(acl::ResourceType type) {
  return type == acl::ResourceType::topic ? ErrorCode::topic_authorization_failed
                                          : ErrorCode::transactional_id_authorization_failed;
}

ClientResult<> compare_with_total(acl::ResourceType type, const ResourceNames& listed,
                                  const ResourceNames& total, const VisibilityQueries& ask) {
  const ResourceNames unlisted = names_missing_from(total, listed);
  if (unlisted.empty()) return {};
  const ResourceNames denied = TRY(ask.denied_among(unlisted));
  if (denied.empty()) return {};

  // A name is denied even if its topic has been deleted.
  const ResourceNames existing = TRY(ask.total());
  std::vector<std::string> hidden;
  std::ranges::set_intersection(denied, existing, std::back_inserter(hidden));
  if (hidden.empty()) return {};

  constexpr std::size_t names_max = 3;
  const std::size_t count = hidden.size();
  hidden.resize(std::min(count, names_max));
  return ClientError(denial_code_of(type),
                     fmt::format("this user lacks Describe on {} of the cluster's {} {} ({}{})",
                                 count, existing.size(), plural_of(type), fmt::join(hidden, ", "),
                                 count > names_max ? ", ..." : ""));
}

/// `is_total_denied` says whether another right would give the total.
ClientResult<> probe_acl_classes(acl::ResourceType type, const ResourceNames& listed,
                                 const VisibilityQueries& ask, bool is_total_denied) {
  const ClientResult<std::vector<acl::Binding>> acls = ask.acls();
  if (!acls && acls.error().code == ErrorCode::security_disabled) return {};
  if (!acls && is_denial(acls.error())) {
    return ClientError(acls.error().code,
                       fmt::format("{0} may be hidden from this user, who needs Describe on the "
                                   "cluster and on all {0}",
                                   plural_of(type)));
  }
  if (!acls) return acls.error();

  const std::optional<ResourceNames> classes = one_name_per_class(*acls);
  if (!classes || !TRY(ask.denied_among(names_missing_from(*classes, listed))).empty()) {
    return ClientError(
        denial_code_of(type),
        fmt::format("{0} may be hidden from this user, who needs Describe on all {0}{1}",
                    plural_of(type),
                    is_total_denied ? ", or DescribeConfigs on the cluster to count them" : ""));
  }

  // The right may have been granted after the first listing.
  TRY(ask.visible());
  return {};
}

}  // namespace

ClientResult<> check_nothing_hidden(acl::ResourceType type, const ResourceNames& listed,
                                    const VisibilityQueries& ask) {
  if (bug(bugs::listing_taken_for_all)) return {};

  const ClientResult<ResourceNames> total = ask.total();
  if (total) return compare_with_total(type, listed, *total, ask);

  const ClientError& error = total.error();
  const bool is_unsupported = error.is_transport() ? error.transport == Errc::unsupported
                                                   : error.code == ErrorCode::unsupported_version;
  if (!is_unsupported && !is_denial(error)) return error;
  return probe_acl_classes(type, listed, ask, is_denial(error));
}

bool is_denial(const ClientError& error) {
  return error.code == ErrorCode::cluster_authorization_failed ||
         error.code == ErrorCode::topic_authorization_failed ||
         error.code == ErrorCode::group_authorization_failed ||
         error.code == ErrorCode::transactional_id_authorization_failed;
}

}  // namespace faultline::client
