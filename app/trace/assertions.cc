#include "app/trace/assertions.h"

#include "app/records/json.h"
#include "app/records/text.h"
#include "base/text.h"

namespace faultline::harness {

void read_assertions(std::string_view lines, Assertions& assertions) {
  constexpr std::size_t text_bytes_max = 300;
  const auto shown = [](const JsonValue& value) {
    return value.empty() ? "" : one_line(plain_text_of(value), text_bytes_max);
  };

  for (const std::string_view line : list_items(lines, "\n")) {
    JsonValue json = parse_json(line);
    if (!json.is_object() || !json["antithesis_assert"].is_object()) continue;
    JsonValue& stated = json["antithesis_assert"];

    const std::string type = plain_text_of(stated["assert_type"]);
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
    JsonValue& location = stated["location"];
    if (location.is_object())
      assertion.location = shown(location["file"]) + ":" + shown(location["begin_line"]);
  }
}

}  // namespace faultline::harness
