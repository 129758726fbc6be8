#include "base/endpoint.h"

#include <charconv>

namespace faultline {

std::string to_string(const Endpoint& endpoint) {
  const bool v6 = endpoint.host.find(':') != std::string::npos;
  return (v6 ? "[" + endpoint.host + "]" : endpoint.host) + ":" + std::to_string(endpoint.port);
}

Result<Endpoint> parse_endpoint(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos)
    return Error(Errc::malformed, "expected HOST:PORT, got '" + std::string(text) + "'");

  std::string_view host = text.substr(0, colon);
  const std::string_view port_text = text.substr(colon + 1);
  std::uint16_t port = 0;
  const auto [end, error] =
      std::from_chars(port_text.data(), port_text.data() + port_text.size(), port);
  if (error != std::errc{} || end != port_text.data() + port_text.size() || port_text.empty()) {
    return Error(Errc::malformed, "expected a port from 0 to 65535 after the last ':' in '" +
                                      std::string(text) + "'");
  }

  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return Error(Errc::malformed, "an IPv6 address needs brackets: '[" + std::string(host) +
                                      "]:" + std::string(port_text) + "'");
  }
  if (host.empty())
    return Error(Errc::malformed, "expected a host before ':' in '" + std::string(text) + "'");
  return Endpoint{std::string(host), port};
}

}  // namespace faultline
