#include "broker/quota/precedence.h"

namespace faultline::quota {
namespace {

using metadata::QuotaScope;
using NameView = metadata::QuotaEntityView::value_type;

constexpr std::array most_specific_first{QuotaScope::named, QuotaScope::by_default,
                                         QuotaScope::absent};
constexpr NameView no_name{QuotaScope::absent, {}};

NameView as_entity(QuotaScope scope, std::string_view name) {
  return {scope, scope == QuotaScope::named ? name : ""};
}

NameView as_owner(QuotaScope scope, std::string_view name) {
  return scope == QuotaScope::absent ? no_name : NameView{QuotaScope::named, name};
}

}  // namespace

std::optional<Rule> rule_for_client(const metadata::QuotaTable& quotas, std::string_view user,
                                    std::string_view client_id) {
  for (const QuotaScope user_scope : most_specific_first) {
    for (const QuotaScope client_scope : most_specific_first) {
      const auto found = quotas.find(metadata::QuotaEntityView{
          as_entity(user_scope, user), as_entity(client_scope, client_id), no_name});
      if (found != quotas.end())
        return Rule{found->second,
                    found->first,
                    {as_owner(user_scope, user), as_owner(client_scope, client_id), no_name}};
    }
  }
  return std::nullopt;
}

std::optional<Rule> rule_for_address(const metadata::QuotaTable& quotas, std::string_view address) {
  for (const QuotaScope scope : {QuotaScope::named, QuotaScope::by_default}) {
    const auto found =
        quotas.find(metadata::QuotaEntityView{no_name, no_name, as_entity(scope, address)});
    if (found != quotas.end())
      return Rule{found->second, found->first, {no_name, no_name, as_owner(scope, address)}};
  }
  return std::nullopt;
}

}  // namespace faultline::quota
