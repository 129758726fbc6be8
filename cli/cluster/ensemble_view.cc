#include "cli/cluster/ensemble_view.h"

#include <array>

#include "runtime/asio/real_world.h"

namespace faultline::cli {
namespace {

Result<std::string> ask_srvr(Env& env, const Endpoint& address) {
  const Time deadline = after(env.clock.now(), 2s);
  const std::unique_ptr<Stream> stream = TRY(env.network.connect(address, deadline));
  TRY(write_all(*stream, as_bytes("srvr"), deadline));
  std::string text;
  std::array<std::uint8_t, 1024> buffer{};
  while (text.size() < buffer.size()) {
    const std::size_t count = TRY(stream->read_some(buffer, deadline));
    if (count == 0) break;
    text += as_text(Bytes(buffer).first(count));
  }
  return text;
}

}  // namespace

std::string zookeeper_mode(const Endpoint& address) {
  constexpr std::string_view label = "\nMode: ";
  Result<std::string> text;
  if (const auto world = RealWorld::open(
          {.data_directory = {}, .trace_level = TraceLevel::error, .trace_file = {}}))
    (*world)->run([&](Env& env) { text = ask_srvr(env, address); });
  if (!text || text->find(label) == std::string::npos) return {};
  const std::string rest = text->substr(text->find(label) + label.size());
  return rest.substr(0, rest.find('\n'));
}

}  // namespace faultline::cli
