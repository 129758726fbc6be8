// PrincipalRules: Kafka's ssl.principal.mapping.rules (KIP-371), which turn the subject of a
// certificate into a user's name.
//
//   RULE:^CN=([^,]*),OU=services$/$1/L, DEFAULT
//
// The first rule whose expression matches the whole subject applies. The name is the rule's
// replacement, in which $N stands for a captured group. A trailing L converts the name to lower
// case, and a trailing U to upper case. DEFAULT uses the subject unchanged. A slash inside a rule
// is written "\/".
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
