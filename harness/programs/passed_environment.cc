#include "harness/programs/passed_environment.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "sim/process/command.h"

namespace faultline::harness {

Result<PassedEnvironment> PassedEnvironment::of(const std::vector<std::string>& names) {
  constexpr std::size_t secret_length_min = 8;
  PassedEnvironment passed;
  for (const std::string& name : names) {
    const char* value = sim::process::inherited_value(name);
    if (value == nullptr)
      return Error(Errc::not_found,
                   fmt::format("the program needs the variable {}, whose value is never stored. "
                               "Set it in your environment, and run this command again",
                               name));

    passed.assignments_.push_back(name + "=" + value);
    const std::vector<std::string_view> lines =
        std::string_view(value).find('\n') == std::string_view::npos
            ? std::vector<std::string_view>{value}
            : list_items(value, "\n");
    for (const std::string_view line : lines) {
      if (line.size() >= secret_length_min) passed.secrets_.emplace_back(line);
    }
  }

  std::ranges::sort(passed.secrets_, std::greater<>(), &std::string::size);
  return passed;
}

std::string PassedEnvironment::masked(std::string_view line) const {
  std::string text(line);
  std::string mask = "**";
  for (const std::string& secret : secrets_) {
    // Each value has a mask of its own, so that records which differ only in these values still
    // differ.
    mask += '*';
    for (std::size_t at = text.find(secret); at != std::string::npos;
         at = text.find(secret, at + mask.size()))
      text.replace(at, secret.size(), mask);
  }
  return text;
}

}  // namespace faultline::harness
