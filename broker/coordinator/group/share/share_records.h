// The values that only share groups (KIP-932) write to __consumer_offsets. Those with assignments
// are in records.h. Format: docs/internals/formats/consumer-offsets.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/messages/share_group_state.h"
#include "codec/schema.h"

namespace faultline::group {

struct ShareEpochValue {
  std::int32_t epoch = 1;
  std::int64_t topics_hash = 0;

  bool operator==(const ShareEpochValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("epoch", &Self::epoch),
                             field("topics_hash", &Self::topics_hash));
  }
};

struct ShareMemberValue {
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  std::vector<std::string> topics;

  bool operator==(const ShareMemberValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("rack_id", &Self::rack_id), field("client_id", &Self::client_id),
                             field("client_host", &Self::client_host),
                             field("topics", &Self::topics));
  }
};

/// The start offset until the partition's leader has applied share.auto.offset.reset.
inline constexpr std::int64_t no_start_offset = -1;

/// The whole delivery state of one partition for one group.
struct ShareStateValue {
  std::int32_t state_epoch = 0;
  std::int32_t leader_epoch = 0;
  std::int64_t start_offset = no_start_offset;  // All records below it are finished.
  std::int64_t written_ms = 0;
  /// Ascending, disjoint, and not below the start offset. Every other offset is available.
  std::vector<protocol::ShareStateBatch> ranges = {};
  /// The leader epochs of the log that the state is about (share_position.h). It is empty until a
  /// leader has sent them.
  std::vector<protocol::ShareLogEpoch> log_epochs = {};
  /// Without `log_epochs`: no record that the state is about has a higher epoch. -1 if unknown.
  std::int32_t record_epoch_max = -1;

  bool operator==(const ShareStateValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(
        field("state_epoch", &Self::state_epoch), field("leader_epoch", &Self::leader_epoch),
        field("start_offset", &Self::start_offset), field("written_ms", &Self::written_ms),
        field("ranges", &Self::ranges), field("log_epochs", &Self::log_epochs, codec::tagged(0, 0)),
        field("record_epoch_max", &Self::record_epoch_max, codec::tagged(1, 0)));
  }
};

}  // namespace faultline::group
