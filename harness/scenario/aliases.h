// Maps the old names of keys, rules and probes to their current names, so that older scenario files
// and saved failures still load.
#pragma once

#include "harness/scenario/document.h"

namespace faultline::harness {

/// Returns the current spelling of the name of a rule.
std::string current_rule_name(std::string_view name);

/// Replaces each earlier spelling in a parsed scenario file with the current one.
void resolve_aliases(Node& root);

}  // namespace faultline::harness
