#include <fmt/format.h>
#include <algorithm>
#include <utility>

#include "broker/coordinator/group/group_context.h"

namespace faultline::group {

void GroupContext::write(RecordType type, const std::string& name, Value value) {
  step.write(encode({{group_id, type, name}, std::move(value)}));
}

void GroupContext::erase(RecordType type, const std::string& name) {
  step.write(encode({{group_id, type, name}, std::nullopt}));
}

void GroupContext::note(Note::Kind kind, std::int64_t number, std::string_view text,
                        std::string_view client_id) {
  constexpr std::size_t shown_bytes = 256;
  notes.push_back({kind, group_id.substr(0, shown_bytes), number,
                   std::string(text.substr(0, shown_bytes)),
                   std::string(client_id.substr(0, shown_bytes))});
}

Time GroupContext::timer(std::int64_t ms) {
  const Time deadline = after(step.now, std::chrono::milliseconds(ms));
  wakes = std::min(wakes, deadline);
  return deadline;
}

bool GroupContext::due(Time deadline) {
  if (deadline <= step.now) return true;
  wakes = std::min(wakes, deadline);
  return false;
}

Outcome<> GroupContext::grow(std::size_t before, std::size_t after) {
  if (after <= before) return {};
  if (after - before > budget_bytes) {
    note(Note::over_budget, static_cast<std::int64_t>(after - before));
    return ApiError(
        ErrorCode::group_max_size_reached,
        fmt::format(
            "the group needs {} more bytes and may have {}: see group.coordinator.max.bytes",
            after - before, budget_bytes));
  }
  budget_bytes -= after - before;
  return {};
}

Outcome<> GroupContext::check_write(std::size_t bytes, std::string_view what) {
  if (bytes <= config.coordinator_record_bytes_max()) return {};
  note(Note::too_large, static_cast<std::int64_t>(bytes), what);
  return ApiError(ErrorCode::group_max_size_reached,
                  fmt::format("{} would take {} bytes and may have {}: see message.max.bytes", what,
                              bytes, config.coordinator_record_bytes_max()));
}

protocol::JoinGroupResponse join_error_response(ErrorCode code, const std::string& member_id) {
  auto response = error_response<protocol::JoinGroupResponse>(code);
  response.member_id = member_id;
  return response;
}

}  // namespace faultline::group
