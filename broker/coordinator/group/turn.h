// Turn: what the parts of one group may know and do during one step.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/coordinator/group/held_answers.h"
#include "broker/coordinator/group/records.h"
#include "broker/protocol/outcome.h"

namespace faultline::group {

using InstanceId = std::optional<std::string>;

/// The sender of a request.
struct Client {
  std::string_view id;
  std::string_view address;
  codec::Version version = 0;  // of the request

  /// As Kafka's tools show it.
  std::string host() const { return "/" + std::string(address); }
};

/// The member that a request says it comes from.
struct Claim {
  const std::string& member_id;
  const InstanceId& instance_id;
  std::int32_t generation = -1;  // or the member's epoch

  /// Of an admin, or of a consumer that chooses its partitions itself.
  bool anonymous() const { return generation < 0 && member_id.empty() && !instance_id; }
};

/// What an operator should learn from the broker's log.
struct Note {
  enum Kind : std::uint8_t { rebalanced, expelled, migrated, out_of_room, too_large };
  Kind kind = rebalanced;
  std::string group_id;
  std::int64_t number = 0;
  std::string text;
};

class PromisedIds;

struct Turn {
  Step& step;
  const BrokerConfig& config;
  HeldAnswers& held;
  std::vector<Note>& notes;
  const std::string& group_id;
  PromisedIds& promised;
  std::size_t room_bytes;  // by which the group may still grow
  /// When the group's tick is due. It may be too early: a session that is renewed leaves it as it is, and a tick finds the next.
  Time wakes;

  void write(RecordType type, const std::string& name, Value value);
  void erase(RecordType type, const std::string& name = {});
  void note(Note::Kind kind, std::int64_t number, std::string_view text = {});

  /// Returns: the time `ms` from now, at which the group gets a tick.
  Time timer(std::int64_t ms);
  /// Whether `deadline` has passed. If not, the group gets a tick then.
  bool due(Time deadline);

  /// Takes the room for something that grows from `before` to `after` bytes. Errors: GROUP_MAX_SIZE_REACHED.
  Outcome<> grow(std::size_t before, std::size_t after);
  /// For something that a short request can make the group write again in one piece. Errors: GROUP_MAX_SIZE_REACHED.
  Outcome<> check_write(std::size_t bytes, std::string_view what);
};

/// Of generations too.
constexpr std::int32_t next_epoch(std::int32_t epoch) { return epoch == INT32_MAX ? 1 : epoch + 1; }

template <class Response>
Response refused(ErrorCode code) {
  Response response;
  response.error_code = code;
  return response;
}

protocol::JoinGroupResponse refused_join(ErrorCode code, const std::string& member_id);

inline ErrorCode code_of(const Outcome<>& outcome) { return outcome ? ErrorCode::none : outcome.error().code; }

}  // namespace faultline::group
