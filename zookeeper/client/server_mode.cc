#include "zookeeper/client/server_mode.h"

#include <array>

namespace faultline::zookeeper {

Result<std::string> server_mode(Env& env, const Endpoint& address, Time deadline) {
  const std::unique_ptr<Stream> stream = TRY(env.network.connect(address, deadline));
  TRY(write_all(*stream, as_bytes("srvr"), deadline));
  std::string text;
  std::array<std::uint8_t, 1024> buffer{};
  while (text.size() < buffer.size()) {
    const std::size_t count = TRY(stream->read_some(buffer, deadline));
    if (count == 0) break;
    text += as_text(Bytes(buffer).first(count));
  }

  constexpr std::string_view label = "\nMode: ";
  const std::size_t begin = text.find(label);
  if (begin == std::string::npos) return std::string();
  const std::string rest = text.substr(begin + label.size());
  return rest.substr(0, rest.find('\n'));
}

}  // namespace faultline::zookeeper
