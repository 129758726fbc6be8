// The list of servers, which CMakeLists.txt writes into servers.inc.

#include "harness/app/model/server_kind.h"

namespace faultline::harness {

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
