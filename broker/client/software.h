// The software name and version that this client reports in ApiVersions.
#pragma once

namespace faultline::client {

// Brokers accept letters, digits, dots and dashes here (KIP-511).
inline constexpr const char* software_name = "faultline";
inline constexpr const char* software_version = "0.1";

}  // namespace faultline::client
