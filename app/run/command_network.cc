#include "app/run/command_network.h"

#include "app/protocols/wire_protocol.h"

namespace faultline::harness {
namespace {

constexpr Duration listening_time_max = 30s;
constexpr Duration listening_poll_time = 100ms;
constexpr std::size_t history_bytes_max = 16 << 10;  // Of one body.
// A client that never sleeps would make a simulated minute take hours. After this many requests,
// it is slowed down as if the service were busy.
constexpr std::size_t quick_requests_max = 200;
constexpr Duration slow_request_time = 500ms;

}  // namespace

class CommandNetwork::ClientStream final : public ForwardingStream {
 public:
  ClientStream(CommandNetwork& network, std::unique_ptr<Stream> inner,
               const std::optional<ServerEnd>& service)
      : ForwardingStream(std::move(inner)),
        network_(network),
        context_(network.context_),
        server_(service ? service->node.name() : ""),
        protocol_(service ? service->kind.make_wire(false) : nullptr) {}

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override {
    if (network_.requests_ > quick_requests_max)
      TRY(sleep_until(network_.env_.clock.now() + slow_request_time));
    Interception& shared = context_.interception;
    TRY(shared.thawed.wait_until([&] { return !shared.is_frozen; }));
    context_.on_own_request();
    if (protocol_ == nullptr) return inner().write_some(pieces, deadline);

    std::string bytes;
    for (const Bytes piece : pieces) bytes += as_text(piece);
    for (const WireRequest& request : protocol_->read_requests(bytes)) {
      ++network_.requests_;
      awaited_.emplace(request.key, &context_.system->requests.emplace_back(ClientRequest{
                                        .client = network_.client_,
                                        .server = server_,
                                        .text = request.text,
                                        .body = request.data.substr(0, history_bytes_max),
                                        .is_read = request.kind == &request_kinds::http_read,
                                        .sent = context_.run.world.now()}));
    }
    TRY(write_all(inner(), as_bytes(bytes), no_deadline));
    return bytes.size();
  }

  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override {
    const std::size_t count = TRY(inner().read_some(buffer, deadline));
    if (protocol_ == nullptr) return count;

    // A body without a length lasts until the connection ends.
    const std::string_view bytes = as_text(buffer.first(count));
    if (awaited_.empty() && last_ != nullptr)
      last_->response += bytes.substr(0, history_bytes_max - last_->response.size());
    for (const WireResponse& response : protocol_->read_responses(bytes)) take(response);
    return count;
  }

 private:
  void take(const WireResponse& response) {
    const auto oldest = awaited_.lower_bound(response.key);
    if (oldest == awaited_.end() || oldest->first != response.key) return;
    ClientRequest& request = *awaited_.extract(oldest).mapped();
    request.ended = context_.run.world.now();
    request.status = response.text;
    request.http_status = response.http_status;
    request.response = response.data.value_or("").substr(0, history_bytes_max);
    if (!response.is_error) request.outcome = ClientRequest::Outcome::confirmed;
    if (response.is_refusal) request.outcome = ClientRequest::Outcome::refused;
    if (response.key.empty()) last_ = &request;
  }

  CommandNetwork& network_;
  ApplicationContext& context_;
  const std::string server_;
  const std::unique_ptr<WireProtocol> protocol_;        // Null unless the server is a service.
  std::multimap<std::string, ClientRequest*> awaited_;  // By WireRequest::key.
  ClientRequest* last_ = nullptr;
};

/// A request counts as failed until its response shows otherwise.
class CommandNetwork::CountingStream final : public ForwardingStream {
 public:
  CountingStream(std::unique_ptr<Stream> inner, const ServerEnd& service, std::size_t& failed)
      : ForwardingStream(std::move(inner)),
        protocol_(service.kind.make_wire(false)),
        failed_(failed) {}

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override {
    const std::size_t count = TRY(inner().write_some(pieces, deadline));
    std::string bytes;
    for (const Bytes piece : pieces) bytes += as_text(piece).substr(0, count - bytes.size());
    failed_ += protocol_->read_requests(bytes).size();
    return count;
  }

  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override {
    const std::size_t count = TRY(inner().read_some(buffer, deadline));
    for (const WireResponse& response : protocol_->read_responses(as_text(buffer.first(count)))) {
      const bool has_failed =
          response.http_status >= 500 || (response.is_error && !response.is_refusal);
      if (!has_failed && failed_ > 0) --failed_;
    }
    return count;
  }

 private:
  const std::unique_ptr<WireProtocol> protocol_;
  std::size_t& failed_;
};

Result<std::unique_ptr<Stream>> CommandNetwork::connect_once(const Endpoint& target,
                                                             Time deadline) {
  on_connect(target.host);
  std::unique_ptr<Stream> stream = TRY(env_.network.connect(target, deadline));
  has_connected_ = true;
  const std::optional<ServerEnd> service = context_.dependencies.services().service_on(target.host);
  if (!client_.empty()) {
    stream = std::make_unique<ClientStream>(*this, std::move(stream), service);
  } else if (service) {
    stream = std::make_unique<CountingStream>(std::move(stream), *service, failed_requests_);
  }
  return stream;
}

Result<std::unique_ptr<Stream>> CommandNetwork::connect(const Endpoint& peer, Time deadline) {
  const ServiceDirectory& services = context_.dependencies.services();
  const Time gives_up = std::min(deadline, env_.clock.now() + listening_time_max);
  while (true) {
    const Endpoint target = services.resolve(peer, turn_++).value_or(peer);
    Result<std::unique_ptr<Stream>> stream = connect_once(target, deadline);
    if (stream || !(services.service_on(target.host) || target.host == "localhost")) return stream;
    if (env_.clock.now() < gives_up && sleep_until(env_.clock.now() + listening_poll_time))
      continue;

    if (client_.empty()) ++failed_requests_;
    if (!client_.empty())
      context_.system->requests.push_back({.client = client_,
                                           .text = "connect " + to_string(peer),
                                           .is_read = true,
                                           .sent = context_.run.world.now(),
                                           .status = "no connection"});
    return stream;
  }
}

}  // namespace faultline::harness
