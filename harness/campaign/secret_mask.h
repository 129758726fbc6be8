// SecretMask replaces secrets by `***` in finished text. Pure.
//
// By then a secret may have been escaped, also more than once, wrapped at a blank, or shortened. So
// the mask reads the escapes of JSON, C, URLs, XML and SQL, and also finds the part of a secret
// that stands beside an ellipsis. Code that shortens a program's text must leave "..." there.
// It reads the hex dumps of reports too. Other encodings, such as Base64, are not recognized.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/secret.h"

namespace faultline::harness {

/// Shorter values are not masked, because they also occur by chance.
inline constexpr std::size_t secret_length_min = 4;
/// A shorter word or number is not masked inside a longer one.
inline constexpr std::size_t long_secret_length = 8;

class SecretMask {
 public:
  /// Each long line of a multi-line value is a secret by itself too.
  void add_secret(const Secret& secret);
  /// What occurs in this text is never masked, whether it is added before or afterwards.
  void add_public(std::string_view text);
  bool is_empty() const { return secrets_.empty(); }

  std::string masked(std::string_view text) const;
  /// Like masked(), but a JSON object, an HTML page and an XML file keep their structure: numbers,
  /// Faultline's keys, tags, styles and scripts stay as they are.
  std::string masked_document(std::string_view text) const;

 private:
  bool is_public(const std::string& secret) const;
  std::string masked_json(std::string_view json) const;
  std::string masked_tag(std::string_view tag) const;
  std::string masked_markup(std::string_view markup) const;

  std::vector<std::string> secrets_;
  std::string public_text_;
};

}  // namespace faultline::harness
