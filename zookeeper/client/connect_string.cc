#include "zookeeper/client/connect_string.h"

#include <algorithm>

#include "base/text.h"

namespace faultline::zookeeper {

Result<ConnectString> parse_connect_string(std::string_view text) {
  const std::size_t slash = std::min(text.find('/'), text.size());
  ConnectString parsed;
  if (text.substr(slash) != "/") parsed.chroot = text.substr(slash);
  for (const std::string_view item : list_items(text.substr(0, slash))) {
    const std::string server(item);
    const Result<Endpoint> address =
        parse_endpoint(server.find(':') == std::string::npos ? server + ":2181" : server);
    if (!address) return Error(Errc::invalid_argument, "expected HOST:PORT, got '" + server + "'");
    parsed.servers.push_back(*address);
  }
  if (parsed.servers.empty()) return Error(Errc::invalid_argument, "expected HOST:PORT");
  return parsed;
}

}  // namespace faultline::zookeeper
