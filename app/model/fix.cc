#include "app/model/fix.h"

#include <re2/re2.h>
#include <algorithm>
#include "base/text.h"

namespace faultline::harness {

std::string text_of(const Fix& fix, const std::set<std::string>& libraries) {
  static const RE2 part(R"(([^\[]*)\[([\w|-]+):([^\]]*)\])");
  const auto is_used = [&](std::string_view name) { return libraries.contains(std::string(name)); };

  std::string text;
  re2::StringPiece rest(fix.text.data(), fix.text.size());
  for (std::string plain, names, own; RE2::Consume(&rest, part, &plain, &names, &own);)
    text += plain + (std::ranges::any_of(list_items(names, "|"), is_used) ? own : "");
  return text.append(rest.data(), rest.size());
}

}  // namespace faultline::harness
