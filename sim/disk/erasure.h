// Erasure describes a request with which a process can destroy bytes on its disk. A monitor sees
// the request before it takes effect (World::on_erasure), so the bytes are still there to be read.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace faultline::sim {

struct Erasure {
  enum class Kind : std::uint8_t {
    remove,    // The file or the empty directory `path` is removed.
    truncate,  // The file `path` is cut to `kept_bytes`.
    rename,    // `path` gets the name `target`, and replaces any file of that name.
  };

  Kind kind = Kind::remove;
  std::string_view path;
  std::string_view target{};
  std::uint64_t kept_bytes = 0;
};

using ErasureListener = std::function<void(const Erasure&)>;

}  // namespace faultline::sim
