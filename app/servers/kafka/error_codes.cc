#include "app/servers/kafka/error_codes.h"

#include <algorithm>
#include <vector>

namespace faultline::harness {

std::span<const InjectedError> injected_errors() {
  static const std::vector<InjectedError> errors = [] {
    std::vector<InjectedError> injected;
    for (const ErrorRule& rule : error_rules()) {
      if (!rule.injection) continue;
      injected.push_back({rule.api, rule.code, rule.injection->effect,
                          rule.reaction != ClientReaction::retries, rule.injection->since,
                          rule.injection->needs});
    }
    return injected;
  }();
  return errors;
}

const InjectedError* find_injected_error(protocol::ApiKey api, std::string_view name) {
  const std::span<const InjectedError> errors = injected_errors();
  const auto found = std::ranges::find_if(errors, [&](const InjectedError& error) {
    return error.api == api && (name.empty() || to_string(error.code) == name);
  });
  return found == errors.end() ? nullptr : &*found;
}

}  // namespace faultline::harness
