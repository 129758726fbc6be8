// The list of servers, which CMakeLists.txt writes into servers.inc, and their presets.

#include "app/model/server_kind.h"
#include "harness/programs/presets.h"

namespace faultline::harness {
namespace {

constexpr ScenarioFile server_files[] = {
#include "presets.inc"
};
// A scenario can be read before anything has asked for server_kinds().
[[maybe_unused]] const bool has_presets = (set_presets(server_files), true);

}  // namespace

#define FAULTLINE_SERVER(kind) const ServerKind& kind();
#include "servers.inc"
#undef FAULTLINE_SERVER

std::span<const ServerKind* const> server_kinds() {
  static const ServerKind* const all[] = {
#define FAULTLINE_SERVER(kind) &kind(),
#include "servers.inc"
  };
  return all;
}

}  // namespace faultline::harness
