// Converts bindings and filters to and from the messages of the three ACL APIs. These messages have
// the same fields, but in different structs.
#pragma once

#include "broker/security/acl/binding.h"

namespace faultline::acl {

/// Reads the resource fields from `pattern`, and the other fields from `entry`. Enum values are not
/// validated.
template <class Pattern, class Entry>
Binding binding_in(const Pattern& pattern, const Entry& entry) {
  return {ResourceType{pattern.resource_type},
          pattern.resource_name,
          PatternType{pattern.pattern_type},
          entry.principal,
          entry.host,
          Operation{entry.operation},
          Permission{entry.permission_type}};
}

template <class Pattern, class Entry>
void put_binding(const Binding& binding, Pattern& pattern, Entry& entry) {
  pattern.resource_type = static_cast<std::int8_t>(binding.resource_type);
  pattern.resource_name = binding.name;
  pattern.pattern_type = static_cast<std::int8_t>(binding.pattern_type);
  entry.principal = binding.principal;
  entry.host = binding.host;
  entry.operation = static_cast<std::int8_t>(binding.operation);
  entry.permission_type = static_cast<std::int8_t>(binding.permission);
}

template <class Wire>
Filter filter_in(const Wire& wire) {
  return {ResourceType{wire.resource_type_filter},
          wire.resource_name_filter,
          PatternType{wire.pattern_type_filter},
          wire.principal_filter,
          wire.host_filter,
          Operation{wire.operation},
          Permission{wire.permission_type}};
}

template <class Wire>
Wire wire_filter(const Filter& filter) {
  return {static_cast<std::int8_t>(filter.resource_type),
          filter.name,
          static_cast<std::int8_t>(filter.pattern_type),
          filter.principal,
          filter.host,
          static_cast<std::int8_t>(filter.operation),
          static_cast<std::int8_t>(filter.permission)};
}

}  // namespace faultline::acl
