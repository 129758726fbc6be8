#include "harness/campaign/credentials.h"

#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <string>

#include "base/text.h"
#include "harness/campaign/secret_mask.h"
#include "harness/scenario/percent_escapes.h"

namespace faultline::harness {
namespace {

bool is_name_of_credential(const std::string& name) {
  static const RE2 credential(
      R"((?i)(TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIALS?|APIKEY)(_|\d*$)|)"
      R"((^|_)(KEY|PASS|AUTH|PIN)_?\d*$|_PWD$)");
  // Such a variable says where a credential is, or how it is used.
  static const RE2 setting(
      R"((?i)_(FILE|PATH|DIR|LOCATION|URL|URI|ENDPOINT|NAME|TYPE|TTL|TIMEOUT|LENGTH|ENABLED)$)");
  static const RE2 key_of_data(
      R"((?i)(^|_)(SORT|PARTITION|ROUTING|BINDING|PRIMARY|FOREIGN|CACHE|MESSAGE|RECORD|HASH|RANGE|)"
      R"(SHARD|GROUP|IDEMPOTENCY|PUBLIC)_KEY$)");
  return RE2::PartialMatch(name, credential) && !RE2::PartialMatch(name, setting) &&
         !RE2::PartialMatch(name, key_of_data);
}

/// Tutorials and emulators have these passwords. They hide nothing, and are words of our messages.
bool is_placeholder(const Secret& secret) {
  static const RE2 placeholder(
      "(?i)test|testing|password|secret|token|admin|user|root|guest|local|default|example");
  return RE2::FullMatch(secret.reveal(), placeholder);
}

/// Returns whether the value is a word, a node's name, or a number with its unit.
bool is_ordinary_value(const std::string& value) {
  static const RE2 ordinary(R"([A-Za-z][a-z_ -]*(-\d+)?|[A-Z_-]+|[\d.,:/-]+[A-Za-z%]{0,3})");
  return RE2::FullMatch(value, ordinary);
}

}  // namespace

// A text may have several URLs. A password that is not escaped may have an '@' of its own, so it
// is taken both to the first and to the last one. Go's driver for MySQL leaves out the scheme, and
// JDBC has the password among the options.
std::vector<Secret> passwords_in(std::string_view text) {
  static const std::string option = R"((?i)(?:password|passwd|secret|token|api_?key)\s*=\s*)";
  static const RE2 forms[] = {{R"(://[^:/\s]*:([^@\s]+)@)", RE2::Latin1},
                              {R"(://[^:/\s]*:(\S+)@)", RE2::Latin1},
                              {R"(://([^:/@\s]{16,})@)", RE2::Latin1},
                              {R"(^[^:/\s]*:([^/\s]\S*)@)", RE2::Latin1},
                              {option + R"(([^&;\s"']+))", RE2::Latin1},
                              {option + R"(([^&;\s"'][^&;\s]*))", RE2::Latin1},
                              {option + R"re("([^"]+)")re", RE2::Latin1},
                              {option + R"('([^']+)')", RE2::Latin1},
                              {R"re(\buser_\S+\s*=\s*"([^"]+)")re", RE2::Latin1}};
  std::vector<Secret> passwords;
  for (const RE2& form : forms) {
    re2::StringPiece rest(text.data(), text.size());
    for (std::string password; RE2::FindAndConsume(&rest, form, &password);) {
      passwords.emplace_back(password);
      passwords.emplace_back(percent_decoded(password));
    }
  }
  return passwords;
}

std::vector<Secret> passwords_in_command(std::string_view command) {
  static const RE2 form(
      R"re((?i)(?:--[\w-]*(?:password|passwd|secret|token|auth|api-key)[\s=]+|sshpass\s+-p\s*|)re"
      R"re(bearer\s+|(?:-u|--user)\s+["']?[^\s:]+:)(?:"([^"]+)"|'([^']+)'|([^\s"';]+)))re",
      RE2::Latin1);
  std::vector<Secret> passwords = passwords_in(command);
  re2::StringPiece rest(command.data(), command.size());
  for (std::string in_double_quotes, in_quotes, bare;
       RE2::FindAndConsume(&rest, form, &in_double_quotes, &in_quotes, &bare);)
    passwords.emplace_back(in_double_quotes + in_quotes + bare);
  return passwords;
}

std::vector<Secret> secrets_in_variable(std::string_view name, const Secret& value) {
  std::vector<Secret> secrets = credentials_in_variable(name, value);
  if (value.reveal().size() >= long_secret_length || !is_ordinary_value(value.reveal()))
    secrets.push_back(value);
  return secrets;
}

std::vector<Secret> credentials_in_variable(std::string_view name, const Secret& value) {
  std::vector<Secret> secrets = passwords_in(value.reveal());
  const std::string word = in_lower_case(value.reveal());
  const bool is_switch = word == "true" || word == "false" || word == "none";
  if (is_switch || !is_name_of_credential(std::string(name))) return secrets;

  secrets.push_back(value);
  // The value may be USER:PASSWORD, or "Bearer TOKEN".
  const std::size_t separator = value.reveal().find_first_of(": ");
  if (separator != std::string::npos) secrets.emplace_back(value.reveal().substr(separator + 1));
  return secrets;
}

std::vector<Secret> credentials_in_environment() {
  std::vector<Secret> secrets;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    const std::size_t equals = variable.find('=');
    if (equals == std::string_view::npos) continue;
    const Secret value(std::string(variable.substr(equals + 1)));
    std::ranges::move(credentials_in_variable(variable.substr(0, equals), value),
                      std::back_inserter(secrets));
  }
  std::erase_if(secrets, is_placeholder);
  return secrets;
}

}  // namespace faultline::harness
