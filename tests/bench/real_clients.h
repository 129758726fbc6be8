// Our client library on real sockets, for benchmarks against running brokers.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>

#include "broker/client/config.h"
#include "broker/client/error.h"
#include "runtime/env.h"

namespace faultline::bench {

Result<> in_real_world(const std::function<Result<>(Env&)>& body);

/// Converts a client error into an internal error, which ends the benchmark.
template <class T>
Result<T> plain(client::ClientResult<T> result) {
  if (!result) return Error(Errc::internal, to_string(result.error()));
  if constexpr (std::is_void_v<T>) {
    return {};
  } else {
    return *std::move(result);
  }
}

/// Runs `work(0)` to `work(count - 1)` concurrently. If any calls fail, returns one of their
/// errors.
Result<> all_at_once(Env& env, std::int32_t count,
                     const std::function<Result<>(std::int32_t)>& work);

/// Creates a topic whose min.insync.replicas is a majority of its replicas.
Result<> create_topic(Env& env, const client::ClusterConfig& cluster, const std::string& name,
                      std::int32_t partitions, std::int16_t replicas = 3);

}  // namespace faultline::bench
