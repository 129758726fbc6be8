// Sends arbitrary bytes to the server side of TLS. The first byte selects the server's requirements
// and how the remaining bytes are split. The server's random bytes are the same for every input, so
// a failure is reproducible.
#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>

#include "base/check.h"
#include "sim/world.h"
#include "tls/authority.h"
#include "tls/context.h"

namespace {

using namespace faultline;

class ScriptedStream final : public Stream {
 public:
  ScriptedStream(Bytes input, std::size_t piece_bytes) : input_(input), piece_bytes_(piece_bytes) {}

  Result<std::size_t> read_some(MutableBytes buffer, Time) override {
    const std::size_t count = std::min({buffer.size(), input_.size(), piece_bytes_});
    std::copy_n(input_.begin(), count, buffer.begin());
    input_ = input_.subspan(count);
    return count;
  }
  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time) override {
    return pieces.front().size();
  }
  Result<> shutdown_write() override { return {}; }
  void reset() override {}
  bool peer_has_ended() override { return true; }
  const Endpoint& local() const override { return address_; }
  const Endpoint& peer() const override { return address_; }

 private:
  Bytes input_;
  const std::size_t piece_bytes_;
  const Endpoint address_{"peer", 1};
};

void serve(Env& env, Bytes input) {
  const WallTime now = env.clock.wall_now();
  const tls::Identity authority =
      *tls::make_authority(env.secrets, {"authority", {}, now - 1h, now + 1h});
  const tls::Identity identity =
      *tls::issue_certificate(env.secrets, authority, {"server", {}, now - 1h, now + 1h});
  const std::uint8_t choices = input.front();
  const tls::Settings settings{.key = {.text = identity.key},
                               .chain = {.text = identity.certificate},
                               .trust = {.text = authority.certificate},
                               .client_auth = static_cast<tls::ClientAuth>((choices & 3) % 3),
                               .allows_plaintext = (choices & 4) != 0};
  const std::unique_ptr<tls::Context> context =
      *tls::Context::open(env, tls::Role::server, settings);
  // Another node may send a chain outside a handshake too.
  ENSURE(!context->check_server(std::string(as_text(input.subspan(1))), "server"));
  std::unique_ptr<Stream> stream =
      std::make_unique<ScriptedStream>(input.subspan(1), std::size_t{4096} >> (choices >> 3) % 13);
  tls::TlsStream* const secure = context->accept(stream);
  if (!secure->handshake(no_deadline)) return;
  ENSURE(!secure->client_name());  // no input has the key of a trusted certificate
  std::array<std::uint8_t, 100> buffer{};
  while (const Result<std::size_t> count = stream->read_some(buffer, no_deadline)) {
    if (*count == 0) break;
    static_cast<void>(write_all(*stream, Bytes(buffer).first(*count), no_deadline));
  }
  static_cast<void>(stream->shutdown_write());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  sim::World world({.seed = 1});
  const sim::NodeId node =
      world.add_node("server", {}, [&](Env& env) { serve(env, {data, size}); });
  world.run_for(1h);
  ENSURE(!world.is_running(node));
  return 0;
}
