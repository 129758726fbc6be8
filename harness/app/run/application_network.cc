#include "harness/app/run/application_network.h"

namespace faultline::harness {

Result<std::unique_ptr<Stream>> ApplicationNetwork::connect(const Endpoint& peer, Time deadline) {
  constexpr std::size_t missing_addresses_max = 8;
  const std::optional<Endpoint> target =
      dependencies_.addresses().resolve(peer, interceptor_.start + turns_[peer]++);
  ++interceptor_.connecting;
  Result<std::unique_ptr<Stream>> stream =
      interceptor_.env.network.connect(target.value_or(peer), deadline);
  --interceptor_.connecting;
  const std::optional<ServerEnd> server = target ? dependencies_.server_at(*target) : std::nullopt;

  std::set<std::string>& missing = interceptor_.seen.missing_addresses;
  const bool is_missing = !stream && stream.error() != Errc::cancelled && (!target || server);
  if (is_missing && missing.size() < missing_addresses_max) missing.insert(to_string(peer));
  if (stream || stream.error() != Errc::cancelled)
    interceptor_.note_connection(server.has_value(), !stream);
  if (!stream || !target) return stream;

  for (const std::unique_ptr<BrokerProxy>& proxy : proxies_) {
    if (!proxy->serves(*target)) continue;
    std::unique_ptr<Stream> intercepted = proxy->intercept(*target, *std::move(stream));
    if (server) return intercepted;
    return gateway_.open(std::move(intercepted), program_.login ? proxy->login() : ServeLogin());
  }
  if (!server) return stream;

  std::unique_ptr<Stream> intercepted = intercept_calls(interceptor_, *server, *std::move(stream));
  if (!server->kind.is_over_http) return intercepted;
  return gateway_.open(std::move(intercepted));
}

void ApplicationNetwork::inject(const FaultSpec& fault) {
  if (!fault.lasts || gives_error(fault.kind) || fault.kind == FaultKind::pause)
    return interceptor_.inject(fault);
  for (const std::unique_ptr<BrokerProxy>& proxy : proxies_) proxy->inject(fault);
}

}  // namespace faultline::harness
