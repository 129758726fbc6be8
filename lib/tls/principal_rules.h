// PrincipalRules: Kafka's ssl.principal.mapping.rules (KIP-371), which turn the subject of a certificate into a user's name.
//
//   RULE:^CN=([^,]*),OU=services$/$1/L, DEFAULT
//
// The first rule whose expression matches the whole subject gives the name: its replacement, in which $N is a group of the match,
// in lower case after L and in upper case after U. DEFAULT gives the subject as it is. A slash inside a rule is written "\/".
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/regex.h"
#include "base/result.h"

namespace faultline::tls {

class PrincipalRules {
 public:
  /// Errors: invalid_argument.
  static Result<PrincipalRules> parse(std::string_view text);

  /// Returns the user name for `subject`, or nothing if no rule matches.
  std::optional<std::string> name_of(std::string_view subject) const;

 private:
  struct Rule {
    Regex pattern;
    std::string replacement;
    char letter_case;  // 'L', 'U' or 0
  };

  std::vector<Rule> rules_;
};

}  // namespace faultline::tls
