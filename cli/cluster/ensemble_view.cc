#include "cli/cluster/ensemble_view.h"

#include "runtime/asio/real_world.h"
#include "zookeeper/client/server_mode.h"

namespace faultline::cli {

std::string zookeeper_mode(const Endpoint& address) {
  Result<std::string> mode;
  if (const auto world = RealWorld::open(
          {.data_directory = {}, .trace_level = TraceLevel::error, .trace_file = {}}))
    (*world)->run(
        [&](Env& env) { mode = zookeeper::server_mode(env, address, after(env.clock.now(), 2s)); });
  return mode ? *mode : std::string();
}

}  // namespace faultline::cli
