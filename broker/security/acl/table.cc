// An ACL has no id, unlike in Kafka's records: equal ACLs are one, so a removal can name the ACL
// itself. A property test compares the index with a plain scan, because Kafka's index once skipped
// a prefix.
#include "broker/security/acl/table.h"

#include <algorithm>
#include <iterator>

#include "base/subnet.h"

namespace faultline::acl {
namespace {

/// Returns whether the binding applies to `operation`. An allowing binding may also imply Describe
/// or DescribeConfigs.
bool includes_operation(const Binding& binding, Operation operation) {
  const Operation own = binding.operation;
  if (own == operation || own == Operation::all) return true;
  if (binding.permission == Permission::deny) return false;
  if (operation == Operation::describe_configs) return own == Operation::alter_configs;
  return operation == Operation::describe && (own == Operation::read || own == Operation::write ||
                                              own == Operation::remove || own == Operation::alter);
}

/// Strips the IPv4-mapping prefix and the zone from an address. A socket that listens on IPv6
/// reports an IPv4 peer as "::ffff:10.0.0.1", and a link-local peer as "fe80::1%eth0".
std::string_view plain_address(std::string_view host) {
  constexpr std::string_view mapped = "::ffff:";
  if (host.starts_with(mapped) && host.find('.') != std::string_view::npos)
    host.remove_prefix(mapped.size());
  return host.substr(0, host.find('%'));
}

bool includes_host(const Binding& binding, std::string_view host) {
  if (binding.host == wildcard || binding.host == host) return true;
  const std::optional<Subnet> range = parse_subnet(binding.host);
  const std::optional<Subnet> address = parse_subnet(plain_address(host));
  return range && address && range->contains(*address);
}

bool applies(const Binding& binding, const Requester& requester, Operation operation) {
  return includes_operation(binding, operation) && includes_host(binding, requester.host);
}

}  // namespace

// Finds the prefixes of `name`, longest first. Each step looks at the greatest key <= `rest`. If
// that key is not a prefix of `rest`, any remaining prefix must end before the first differing
// byte, so the search continues from there. Kafka once stopped at such a key, and missed the
// shorter prefixes (KAFKA-14265).
template <class Value>
template <class Visit>
void Table::Patterns<Value>::for_each_covering(std::string_view name, PatternType type,
                                               Visit visit) const {
  if (const auto found = literal.find(wildcard); found != literal.end()) visit(found->second);
  if (const auto found = literal.find(name); found != literal.end() && type == PatternType::literal)
    visit(found->second);

  for (std::string_view rest = name; !rest.empty();) {
    auto at = prefixed.upper_bound(rest);
    if (at == prefixed.begin()) return;
    const std::string_view key = (--at)->first;
    const auto shared =
        static_cast<std::size_t>(std::ranges::mismatch(key, rest).in1 - key.begin());
    if (shared == key.size()) visit(at->second);
    rest = rest.substr(0, std::min(shared, key.size() - 1));
  }
}

bool Table::add(const Binding& binding) {
  OfPrincipal& principal = principals_[binding.principal];
  if (!principal.by_type[binding.resource_type]
           .of(binding.pattern_type)[binding.name]
           .insert(binding)
           .second)
    return false;
  ++counts_[binding.resource_type].of(binding.pattern_type)[binding.name];
  ++principal.size;
  ++size_;
  text_bytes_ += binding.text_bytes();
  return true;
}

bool Table::remove(const Binding& binding) {
  if (!contains(binding)) return false;
  OfPrincipal& principal = principals_.at(binding.principal);
  auto& patterns = principal.by_type.at(binding.resource_type).of(binding.pattern_type);
  patterns.at(binding.name).erase(binding);
  if (patterns.at(binding.name).empty()) patterns.erase(binding.name);
  if (--principal.size == 0) principals_.erase(binding.principal);

  auto& counts = counts_.at(binding.resource_type).of(binding.pattern_type);
  if (--counts.at(binding.name) == 0) counts.erase(binding.name);
  --size_;
  text_bytes_ -= binding.text_bytes();
  return true;
}

const Table::Patterns<Table::Bindings>* Table::patterns_of(std::string_view principal,
                                                           ResourceType type) const {
  const auto own = principals_.find(principal);
  if (own == principals_.end()) return nullptr;
  const auto found = own->second.by_type.find(type);
  return found == own->second.by_type.end() ? nullptr : &found->second;
}

bool Table::contains(const Binding& binding) const {
  const Patterns<Bindings>* patterns = patterns_of(binding.principal, binding.resource_type);
  if (patterns == nullptr) return false;
  const auto found = patterns->of(binding.pattern_type).find(binding.name);
  return found != patterns->of(binding.pattern_type).end() && found->second.contains(binding);
}

const Table::Bindings* Table::of_only_pattern(const Filter& filter) const {
  const bool is_one_type =
      filter.pattern_type == PatternType::literal || filter.pattern_type == PatternType::prefixed;
  if (!filter.principal || !filter.name || !is_one_type ||
      filter.resource_type == ResourceType::any)
    return nullptr;

  static const Bindings none;
  const Patterns<Bindings>* patterns = patterns_of(*filter.principal, filter.resource_type);
  if (patterns == nullptr) return &none;
  const auto found = patterns->of(filter.pattern_type).find(*filter.name);
  return found == patterns->of(filter.pattern_type).end() ? &none : &found->second;
}

std::vector<Binding> Table::matching(const Filter& filter) const {
  std::vector<Binding> found;
  if (const Bindings* bindings = of_only_pattern(filter)) {
    std::ranges::copy_if(*bindings, std::back_inserter(found),
                         [&](const Binding& binding) { return filter.matches(binding); });
    return found;
  }

  const auto search = [&](const Patterns<Bindings>::ByName& patterns) {
    for (const auto& [name, bindings] : patterns) {
      for (const Binding& binding : bindings) {
        if (filter.matches(binding)) found.push_back(binding);
      }
    }
  };

  const auto [first, last] = filter.principal ? principals_.equal_range(*filter.principal)
                                              : std::pair(principals_.begin(), principals_.end());
  for (auto at = first; at != last; ++at) {
    for (const auto& [type, patterns] : at->second.by_type) {
      search(patterns.literal);
      search(patterns.prefixed);
    }
  }

  std::sort(found.begin(), found.end());
  return found;
}

std::size_t Table::candidates(const Filter& filter) const {
  if (const Bindings* bindings = of_only_pattern(filter)) return bindings->size();
  if (!filter.principal) return size_;
  const auto own = principals_.find(*filter.principal);
  return own == principals_.end() ? 0 : own->second.size;
}

std::optional<Permission> Table::verdict_on(const Requester& requester, Operation operation,
                                            ResourceType type, std::string_view name,
                                            PatternType pattern_type) const {
  std::optional<Permission> verdict;
  for (const std::string_view principal : {requester.principal, all_users}) {
    const Patterns<Bindings>* patterns = patterns_of(principal, type);
    if (patterns == nullptr) continue;
    patterns->for_each_covering(name, pattern_type, [&](const Bindings& bindings) {
      for (const Binding& binding : bindings) {
        if (verdict != Permission::deny && applies(binding, requester, operation))
          verdict = binding.permission;
      }
    });
  }
  return verdict;
}

std::optional<Permission> Table::verdict(const Requester& requester, Operation operation,
                                         ResourceType type, std::string_view name) const {
  return verdict_on(requester, operation, type, name, PatternType::literal);
}

bool Table::allows_some(const Requester& requester, Operation operation, ResourceType type) const {
  for (const std::string_view principal : {requester.principal, all_users}) {
    const Patterns<Bindings>* patterns = patterns_of(principal, type);
    if (patterns == nullptr) continue;
    for (const PatternType pattern_type : {PatternType::literal, PatternType::prefixed}) {
      for (const auto& [name, bindings] : patterns->of(pattern_type)) {
        // The wildcard is the empty prefix.
        const bool is_all = pattern_type == PatternType::literal && name == wildcard;
        const auto verdict = is_all
                                 ? verdict_on(requester, operation, type, "", PatternType::prefixed)
                                 : verdict_on(requester, operation, type, name, pattern_type);
        if (verdict == Permission::allow) return true;
      }
    }
  }
  return false;
}

bool Table::covers(ResourceType type, std::string_view name) const {
  bool covered = false;
  if (const auto found = counts_.find(type); found != counts_.end())
    found->second.for_each_covering(name, PatternType::literal,
                                    [&](std::size_t) { covered = true; });
  return covered;
}

}  // namespace faultline::acl
