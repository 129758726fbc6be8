#include "broker/config/startup/jaas_file.h"

#include <algorithm>

#include "base/text.h"
#include "broker/config/login_module.h"
#include "broker/config/startup/setting_list.h"

namespace faultline::startup {
namespace {

/// Returns the length of the comment, the quoted string or the single character that `text` begins
/// with.
std::size_t jaas_token_bytes(std::string_view text) {
  if (text.starts_with("//")) return text.find('\n');
  if (text.starts_with("/*")) return std::min(text.find("*/", 2), text.size()) + 2;
  if (text.front() != '"' && text.front() != '\'') return 1;
  std::size_t end = 1;
  while (end < text.size() && text[end] != text.front()) end += text[end] == '\\' ? 2U : 1U;
  return end + 1;
}

}  // namespace

Result<std::map<std::string, std::string>> plain_entries_in(std::string_view text) {
  std::map<std::string, std::string> entries;
  std::string section;
  std::string pending;
  while (!text.empty()) {
    const std::string_view token = text.substr(0, jaas_token_bytes(text));
    text.remove_prefix(token.size());
    if (token != "{" && token != ";" && token != "}") {
      pending += token.starts_with("//") || token.starts_with("/*") ? " " : token;
      continue;
    }

    const std::string statement = trimmed(pending);
    pending.clear();
    if (token == "{") section = in_lower_case(statement);
    if (token == ";" && (section == "kafkaserver" || section.ends_with(".kafkaserver")))
      TRY(check_login_module("the section KafkaServer of the JAAS file", statement));
    if (statement.starts_with("org.apache.kafka.common.security.plain.PlainLoginModule"))
      entries.emplace(section, statement + ";");
  }
  return entries;
}

}  // namespace faultline::startup
