#include "app/run/application_network.h"

namespace faultline::harness {

// A service may dial itself just before it listens, as a gateway to its own gRPC server does.
Result<> ApplicationNetwork::await_own_listener(const Endpoint& peer) {
  constexpr Duration listening_time = 500ms;
  const auto leads_to_other = [&] {
    return !dependencies_.addresses().resolve(peer, 0) &&
           dependencies_.services().resolve(peer, 0, program_.name);
  };
  if (borrowed_ports_.contains(peer.port) || !leads_to_other()) return {};
  if (!interceptor_.seen.run().system->began)
    TRY(sleep_until(interceptor_.env.clock.now() + listening_time));
  if (leads_to_other()) borrowed_ports_.insert(peer.port);
  return {};
}

Result<std::unique_ptr<Stream>> ApplicationNetwork::connect(const Endpoint& peer, Time deadline) {
  constexpr std::size_t missing_addresses_max = 8;
  TRY(await_own_listener(peer));
  const std::optional<Endpoint> target =
      dependencies_.services().resolve(peer, interceptor_.start + turns_[peer]++, program_.name);
  ++interceptor_.connecting;
  Result<std::unique_ptr<Stream>> stream =
      interceptor_.env.network.connect(target.value_or(peer), deadline);
  --interceptor_.connecting;
  const std::optional<ServerEnd> server = target ? dependencies_.server_at(*target) : std::nullopt;
  // What the instances of one application say to each other is their own affair.
  const std::optional<ServerEnd> service =
      target && std::ranges::count(program_.nodes(), target->host) == 0
          ? dependencies_.services().service_on(target->host)
          : std::nullopt;
  if (service) dependencies_.services().note_call(*service);

  std::set<std::string>& missing = interceptor_.seen.wire().missing_addresses;
  const bool is_own =
      peer.host == "localhost" && dependencies_.services().listens(program_.name, peer.port);
  const bool is_missing =
      !stream && !is_own && stream.error() != Errc::cancelled && (!target || server);
  if (is_missing && missing.size() < missing_addresses_max) missing.insert(to_string(peer));
  if (stream) missing.erase(to_string(peer));
  if (stream || stream.error() != Errc::cancelled)
    interceptor_.note_connection(server || service, !stream);
  if (!stream || !target) return stream;
  if (service) return intercept_calls(interceptor_, *service, *std::move(stream));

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

Result<std::unique_ptr<Listener>> ApplicationNetwork::listen(const Endpoint& local) {
  if (borrowed_ports_.contains(local.port))
    interceptor_.seen.problems().failure = Error(
        Errc::invalid_argument, program_.name + " listens on port " + std::to_string(local.port) +
                                    " after its call to localhost has reached another service on "
                                    "that port. Give each service a port of its own");
  interceptor_.seen.wire().missing_addresses.erase(to_string(Endpoint{"localhost", local.port}));
  interceptor_.seen.wire().ports.insert(local.port);
  dependencies_.services().note_listener(program_, local.port);
  return RoutedNetwork::listen(local);
}

void ApplicationNetwork::inject(const FaultSpec& fault) {
  if (!fault.lasts || gives_error(fault.kind) || fault.kind == FaultKind::pause)
    return interceptor_.inject(fault);
  for (const std::unique_ptr<BrokerProxy>& proxy : proxies_) proxy->inject(fault);
}

}  // namespace faultline::harness
