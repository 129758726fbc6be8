// Opens a separate real world for a test, and defines how long the test waits for an expected
// event.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "catch2.h"
#include "runtime/asio/real_world.h"

namespace faultline {

inline std::unique_ptr<RealWorld> open_world(IoBackend backend, const std::string& directory = "") {
  Result<std::unique_ptr<RealWorld>> world =
      RealWorld::open({backend, directory, TraceLevel::error, ""});
  REQUIRE(world.has_value());
  return std::move(*world);
}

inline Time test_deadline(Env& env) { return after(env.clock.now(), 30s); }

}  // namespace faultline
