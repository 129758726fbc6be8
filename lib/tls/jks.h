// Reads JKS, the format of key stores that Java wrote by default up to version 8. Many projects
// keep such files beside their Compose file. Numbers are big-endian:
//
//   store       = magic:4 version:4 count:4 entry... sha1:20
//   entry       = 1:4 alias time:8 length:4 key count:4 certificate...
//               | 2:4 alias time:8 certificate
//   certificate = type length:4 der
//   alias, type = length:2 text
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::tls {

inline constexpr std::string_view jks_magic = "\xfe\xed\xfe\xed";

struct JksEntry {
  std::string encrypted_key;              // It is empty in the entry of a trusted certificate.
  std::vector<std::string> certificates;  // They are in DER. There is at least one.
};

/// As in Java, the checksum is verified only if there is a password. Errors: invalid_argument.
Result<std::vector<JksEntry>> read_jks(std::string_view bytes, std::string_view password);

/// Returns the private key as PKCS8 in DER. Errors: invalid_argument.
Result<std::string> decrypt_jks_key(std::string_view encrypted_key, std::string_view password);

}  // namespace faultline::tls
