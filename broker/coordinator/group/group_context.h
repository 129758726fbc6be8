// GroupContext narrows a Step (broker/coordinator/common/state_machine.h) to one group. A group
// uses the context to write records under its group id, to set its timer, and to charge its memory
// budget.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/catalog/counters.h"
#include "broker/config/broker_config.h"
#include "broker/coordinator/group/deferred_responses.h"
#include "broker/coordinator/group/records.h"
#include "broker/protocol/outcome.h"

namespace faultline::group {

using InstanceId = std::optional<std::string>;

/// A predicate that decides whether a topic is visible to a client. An empty function makes all
/// topics visible.
using TopicVisibility = std::function<bool(std::string_view)>;

/// The sender of a request.
struct Client {
  std::string_view id;
  std::string_view address;
  codec::Version version = 0;  // The API version of the request.
  TopicVisibility sees = {};

  /// Returns the address in the format that Kafka's tools show.
  std::string host() const { return "/" + std::string(address); }
};

/// The member identity that the sender of a request claims to have.
struct Claim {
  const std::string& member_id;
  const InstanceId& instance_id;
  std::int32_t generation = -1;  // The generation id or the member epoch.

  /// Whether the sender is not a member: an admin client, or a consumer that assigns its partitions
  /// manually.
  bool anonymous() const { return generation < 0 && member_id.empty() && !instance_id; }
};

/// An event that the coordinator writes to the broker's log for operators.
struct Note {
  enum Kind : std::uint8_t {
    rebalanced,
    expelled,
    migrated,
    over_budget,
    too_large,
    unknown_topic,
    offsets_expired,
    expired
  };
  Kind kind = rebalanced;
  std::string group_id;
  std::int64_t number = 0;
  std::string text;
  std::string client_id{};  // That of an expelled member.
};

class PromisedIds;

struct GroupContext {
  Step& step;
  const BrokerConfig& config;
  DeferredResponses& deferred;
  std::vector<Note>& notes;
  const std::string& group_id;
  PromisedIds& promised;
  std::size_t budget_bytes;  // The number of bytes by which the group may still grow.
  /// The time of the group's next tick. The tick may come too early, because renewing a session
  /// does not change this time. The tick then computes the next deadline.
  Time wakes;

  void write(RecordType type, const std::string& name, Value value);
  void erase(RecordType type, const std::string& name = {});
  void note(Note::Kind kind, std::int64_t number, std::string_view text = {},
            std::string_view client_id = {});

  /// Schedules a tick of the group in `ms` milliseconds, and returns the time of that tick.
  Time timer(std::int64_t ms);
  /// Returns whether `deadline` has passed. If not, schedules a tick for that time.
  bool due(Time deadline);

  /// Charges the budget for state that grows from `before` to `after` bytes. Errors:
  /// GROUP_MAX_SIZE_REACHED.
  Outcome<> grow(std::size_t before, std::size_t after);
  /// Checks that a write of `bytes` fits the record size limit. The check is needed where a small
  /// request can make the group rewrite a large state. Errors: GROUP_MAX_SIZE_REACHED.
  Outcome<> check_write(std::size_t bytes, std::string_view what);
};

/// Returns the epoch or generation that follows `epoch`. It wraps around to 1.
inline std::int32_t next_epoch(std::int32_t epoch) {
  if (epoch == 0) return first_value(counters::group_epoch, 1);
  return epoch == INT32_MAX ? 1 : epoch + 1;
}

template <class Response>
Response error_response(ErrorCode code) {
  Response response;
  response.error_code = code;
  return response;
}

protocol::JoinGroupResponse join_error_response(ErrorCode code, const std::string& member_id);

inline ErrorCode code_of(const Outcome<>& outcome) {
  return outcome ? ErrorCode::none : outcome.error().code;
}

}  // namespace faultline::group
