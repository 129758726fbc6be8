#include "broker/security/sasl/jaas.h"

#include <algorithm>
#include <optional>

#include "base/text.h"

namespace faultline::sasl {
namespace {

constexpr std::string_view jaas_blanks = " \t\r\n";

void skip_blanks(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(jaas_blanks), text.size()));
}

bool consume_char(std::string_view& text, char sign) {
  skip_blanks(text);
  if (!text.starts_with(sign)) return false;
  text.remove_prefix(1);
  return true;
}

/// Consumes a word, or a string in single or double quotes.
std::optional<std::string> take_word(std::string_view& text) {
  for (const char quote : {'"', '\''}) {
    if (!consume_char(text, quote)) continue;
    std::string word;
    for (; !text.empty() && text.front() != quote; text.remove_prefix(1)) {
      if (text.front() == '\\' && text.size() > 1) text.remove_prefix(1);
      word += text.front();
    }
    return consume_char(text, quote) ? std::optional(word) : std::nullopt;
  }
  const std::string_view word = text.substr(0, text.find_first_of(" \t\r\n=;"));
  text.remove_prefix(word.size());
  return word.empty() ? std::nullopt : std::optional(std::string(word));
}

}  // namespace

Result<JaasOptions> parse_jaas(const Secret& entry) {
  std::string_view text = entry.reveal();
  Error wrong(Errc::invalid_argument,
              "sasl.jaas.config: expected CLASS required NAME=\"VALUE\" ...;");
  if (!take_word(text)) return wrong;
  const std::string flag = in_lower_case(take_word(text).value_or(""));
  if (flag != "required" && flag != "requisite" && flag != "sufficient" && flag != "optional")
    return wrong;

  JaasOptions options;
  while (!consume_char(text, ';')) {
    const std::optional<std::string> name = take_word(text);
    const std::optional<std::string> value =
        consume_char(text, '=') ? take_word(text) : std::nullopt;
    if (!name || !value) return wrong;
    options.insert_or_assign(*name, Secret(*value));
  }

  skip_blanks(text);
  if (!text.empty()) return wrong;
  return options;
}

}  // namespace faultline::sasl
