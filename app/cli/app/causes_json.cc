#include "app/cli/app/causes_json.h"

#include <algorithm>

#include "reports/explanation_text.h"

namespace faultline::cli {
namespace {

nlohmann::ordered_json stack_json(const reports::StackTrace& stack, bool with_libraries) {
  std::vector<std::string> frames;
  for (const reports::StackFrame& frame : stack.frames) {
    if (frame.is_own || with_libraries) frames.push_back(reports::frame_text(frame));
  }
  return {{"heading", stack.heading}, {"frames", frames}};
}

void add_history_and_lines(nlohmann::ordered_json& json, const reports::CauseGroup& group) {
  if (const std::optional<reports::RecordHistory>& history = group.history)
    json["history"] = {{"subject", history->subject},
                       {"baseline", history->baseline},
                       {"run", history->run},
                       {"first_difference", history->first_difference}};
  if (group.stack) json["stack"] = stack_json(*group.stack, /*with_libraries=*/false);
  if (group.setting) json["setting"] = stack_json(*group.setting, /*with_libraries=*/false);
  for (const reports::StackTrace& thread : group.threads)
    json["threads"].push_back(stack_json(thread, /*with_libraries=*/true));
  if (!group.stall_signature.empty()) json["stall_signature"] = group.stall_signature;
}

}  // namespace

void add_causes(nlohmann::ordered_json& failure, std::span<const reports::CauseGroup> groups) {
  // The first cause of the run may be an accepted one.
  const auto own =
      std::ranges::find(groups, failure.value("cause", ""), &reports::CauseGroup::cause);
  if (!groups.empty()) add_history_and_lines(failure, own != groups.end() ? *own : groups.front());
  failure["causes"] = nlohmann::ordered_json::array();
  for (const reports::CauseGroup& group : groups) {
    nlohmann::ordered_json& json = failure["causes"].emplace_back();
    json = {{"records", group.records},
            {"symptom", group.symptom},
            {"cause", group.cause},
            {"mistake", group.mistake},
            {"fix", group.fix}};
    add_history_and_lines(json, group);
  }
}

}  // namespace faultline::cli
