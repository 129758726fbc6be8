#include "harness/programs/passed_environment.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <set>

#include "base/text.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

std::string escaped_for_json(std::string_view text, bool is_ascii) {
  const std::string quoted =
      nlohmann::json(text).dump(-1, ' ', is_ascii, nlohmann::json::error_handler_t::replace);
  return quoted.substr(1, quoted.size() - 2);
}

// Percent-encodes all but the unreserved characters of RFC 3986, section 2.3.
std::string escaped_for_url(std::string_view text) {
  std::string escaped;
  for (const char letter : text) {
    const auto code = static_cast<unsigned char>(letter);
    const bool is_unreserved =
        std::isalnum(code) != 0 || std::string_view("-._~").find(letter) != std::string_view::npos;
    escaped += is_unreserved ? std::string(1, letter) : fmt::format("%{:02X}", code);
  }
  return escaped;
}

// Returns the forms in which programs commonly print a value.
std::set<std::string> spellings_of(std::string_view value) {
  return {std::string(value), escaped_for_json(value, /*is_ascii=*/false),
          escaped_for_json(value, /*is_ascii=*/true), escaped_for_url(value)};
}

}  // namespace

Result<PassedEnvironment> PassedEnvironment::of(const std::vector<std::string>& names) {
  PassedEnvironment passed;
  for (const std::string& name : names) {
    const char* value = sim::process::inherited_value(name);
    if (value == nullptr)
      return Error(
          Errc::not_found,
          fmt::format("the program needs the variable {}, whose value is never stored. "
                      "Set it in your environment, and run this command again. For a test of "
                      "faultline.toml, begin the command with `faultline app --exec --`",
                      name));

    passed.assignments_.push_back(name + "=" + value);
    const std::vector<std::string_view> lines =
        std::string_view(value).find('\n') == std::string_view::npos
            ? std::vector<std::string_view>{value}
            : list_items(value, "\n");
    for (const std::string_view line : lines) {
      if (line.size() < secret_length_min) continue;
      for (const std::string& spelling : spellings_of(line)) passed.secrets_.push_back(spelling);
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
