// Opens a separate real world for a test, and defines how long the test waits for an expected
// event.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "catch2.h"
#include "runtime/asio/real_world.h"

namespace faultline {

struct TemporaryDirectory {
  TemporaryDirectory() {
    std::string pattern =
        (std::filesystem::temp_directory_path() / "faultline-asio-XXXXXX").string();
    REQUIRE(mkdtemp(pattern.data()) != nullptr);
    path = pattern;
  }
  ~TemporaryDirectory() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
  std::string path;
};

inline std::vector<IoBackend> available_backends() {
  std::vector<IoBackend> list{IoBackend::epoll};
  if (RealWorld::open({IoBackend::uring, "", TraceLevel::error, ""}).has_value())
    list.push_back(IoBackend::uring);
  return list;
}

inline std::unique_ptr<RealWorld> open_world(IoBackend backend, const std::string& directory = "") {
  Result<std::unique_ptr<RealWorld>> world =
      RealWorld::open({backend, directory, TraceLevel::error, ""});
  REQUIRE(world.has_value());
  return std::move(*world);
}

inline std::unique_ptr<RealWorld> open_world_for(std::size_t processors,
                                                 IoBackend backend = IoBackend::automatic,
                                                 const std::string& directory = "") {
  return RealWorld::open({backend, directory, TraceLevel::error, ""}, processors).value();
}

inline Time test_deadline(Env& env) { return after(env.clock.now(), 30s); }

}  // namespace faultline
