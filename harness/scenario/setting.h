// `--set KEY=VALUE`: changes a value of a scenario's file before it is read.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"
#include "harness/scenario/document.h"

namespace faultline::harness {

/// Replaces or adds the value at a path: "chaos.power_loss.every=2s", "producer[0].count=3",
/// "cluster.config.min.insync.replicas=1". The value is read as TOML, or as bare text if it is not
/// valid TOML. `number` identifies the setting in a Position. Errors: invalid_argument.
Result<> apply_setting(Node& root, std::string_view setting, std::uint32_t number);

}  // namespace faultline::harness
