// The encodings and the comparison that the mechanisms share. Bytes are held in strings here, since
// tokens are text.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::sasl {

/// Base64 with padding (RFC 4648, section 4).
std::string to_base64(std::string_view bytes);
std::optional<std::string> from_base64(std::string_view text);
/// Decodes base64url without padding, as in JSON Web Tokens (RFC 7515, section 2).
std::optional<std::string> from_base64url(std::string_view text);

/// Returns the parts between the separators, including empty parts.
std::vector<std::string_view> split(std::string_view text, char separator);

/// Escapes a user name for a token: ',' becomes "=2C" and '=' becomes "=3D" (RFC 5802, section
/// 5.1).
std::string to_sasl_name(std::string_view user);
std::optional<std::string> from_sasl_name(std::string_view name);

/// Returns whether two secrets are equal. The running time does not reveal which byte differs
/// first.
bool same_secret(std::string_view a, std::string_view b);

}  // namespace faultline::sasl
