#include "harness/programs/assertions.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.h"

namespace faultline::harness {

void read_assertions(std::string_view lines, Assertions& assertions) {
  constexpr std::size_t text_bytes_max = 300;
  const auto shown = [](const nlohmann::json& value) {
    if (value.empty()) return std::string();
    std::string text = value.is_string() ? value.get<std::string>() : value.dump(-1, ' ', true);
    std::ranges::replace_if(text, [](unsigned char letter) { return letter < ' '; }, ' ');
    return text.size() <= text_bytes_max ? text : text.substr(0, text_bytes_max) + "...";
  };
  // A line can be nested so deeply that printing it would overflow the stack.
  const auto is_shallow = [](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    return depth < 32;
  };

  for (const std::string_view line : list_items(lines, "\n")) {
    nlohmann::json json = nlohmann::json::parse(line, is_shallow, false);
    if (!json.is_object() || !json["antithesis_assert"].is_object()) continue;
    nlohmann::json& stated = json["antithesis_assert"];

    const std::string type = shown(stated["assert_type"]);
    const bool is_reached = stated["hit"] == true;
    const bool is_true = stated["condition"] == true;
    Assertion& assertion = assertions[shown(stated["message"])];
    assertion.must_be_met = stated["must_hit"] == true;
    if (is_reached && (is_true || type != "sometimes")) assertion.is_met = true;

    // A reachability assertion that need not be met is an Unreachable, so reaching it is a failure.
    const bool is_broken =
        type == "always" ? !is_true : type == "reachability" && !assertion.must_be_met;
    if (!is_reached || !is_broken || assertion.has_failed) continue;

    assertion.has_failed = true;
    assertion.details = shown(stated["details"]);
    nlohmann::json& location = stated["location"];
    if (location.is_object())
      assertion.location = shown(location["file"]) + ":" + shown(location["begin_line"]);
  }
}

}  // namespace faultline::harness
