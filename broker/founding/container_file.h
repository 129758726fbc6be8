// The file `container` marks a data directory that a container has begun. Only such a directory may
// run without a secret key.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/uuid.h"
#include "runtime/env.h"

namespace faultline::founding {

struct ContainerFile {
  enum class State : std::uint8_t {
    none,     // There is no such file.
    waiting,  // The node has told others its directory id, but has never taken part in a quorum.
    sole,     // The node has always been a cluster of one.
    member,
  };

  State state = State::none;
  Uuid directory_id{};  // Only a node that waits has it here.
};

/// Suspends. Errors: corrupt; any disk error.
Result<ContainerFile> read_container_file(Env& env, Duration timeout);
/// Replaces the file durably. Suspends. Errors: any disk error.
Result<> write_container_file(Env& env, const ContainerFile& file, Duration timeout);

struct Identity {
  std::int32_t node_id = 0;
  std::string cluster_id;
};

/// Returns nothing if the data directory is not formatted. Suspends.
/// Errors: invalid_argument (it belongs to another program); as DataDirectory::open.
Result<std::optional<Identity>> read_identity(Env& env, Duration timeout);

}  // namespace faultline::founding
