#include "zookeeper/server/store_check.h"

#include <fmt/format.h>

namespace faultline::zookeeper {

std::optional<StoreProblem> StoreCheck::run() {
  constexpr Duration repeat_time = 200ms;
  // A check without a problem only reads files. Its result ages soon, because a script may run
  // `health` right after it has replaced a store.
  constexpr Duration repeat_time_without_problem = 20ms;
  if (clock_.now() < repeats_until_) return problem_;
  repeats_until_ = after(clock_.now(), repeat_time_without_problem);
  problem_.reset();
  context_.refresh(config_.tls_settings(), "secureClientPort");

  const Result<ServerConfig> reread = read_config_ ? read_config_() : config_;
  const ServerConfig& next_config = reread ? *reread : config_;
  if (next_config.secure_client_port < 0) {
    problem_ = {false, fmt::format("server {} would start without secureClientPort", config_.id)};
    return problem_;
  }
  const tls::Settings settings = next_config.tls_settings();
  const std::optional<tls::NextStart> next = context_.next_start(settings);
  if (!next) return std::nullopt;

  problem_ = {next->is_unusable,
              fmt::format("server {} would {} {}{}{}", config_.id,
                          next->is_unusable ? "serve no TLS clients after a restart with"
                                            : "start with other TLS than it uses now, from",
                          tls::files_of(settings), next->why.empty() ? "" : ": ", next->why)};
  repeats_until_ = after(clock_.now(), repeat_time);
  return problem_;
}

}  // namespace faultline::zookeeper
