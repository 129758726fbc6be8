// The known mistakes of applications, and the form of their fixes.
//
// A Mistake is the same for all servers. Each server that allows it has a Fix in its own words.
// docs/reference/mistakes.md explains them.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include "app/model/step.h"

namespace faultline::harness {

enum class Mistake : std::uint8_t {
  none,
  of_library,  // The step has its own fix.
  // These lose records.
  early_ack,
  ack_of_failure,
  ack_on_close,
  ack_on_revoke,
  ack_on_timer,
  ack_past_unfinished,
  ack_of_held_input,
  ack_outside_transaction,
  no_ack,       // The server forgets a message when it delivers it.
  unconfirmed,  // Nothing waits for the server to confirm the output.
  weak_confirm,
  transient_input,
  transient_output,
  starts_at_end,
  deletes_unread,
  position_past_failure,
  delivery_limit,
  job_not_retried,
  no_rewind,
  early_mark,
  early_position,
  rewrite_in_place,
  early_outbox_mark,
  dual_write,
  early_confirmation,
  lost_with_bad_record,
  // These duplicate or reorder records.
  repeated_send,
  repeated_write,
  reprocessed,  // Like repeated_write, but the output has no means against it.
  work_after_revoke,
  unfenced_transaction,
  changed_group,
  duplicate_input,
  state_out_of_step,
  // These prevent progress.
  no_reconnect,
  new_queue,
  never_acknowledged,
  slow_poll,
  no_recovery,
  poison,
  unread_partition,
};

struct Fix {
  /// Whether the server must have the record's input or its output.
  enum class Side : std::uint8_t { input, output, either };

  Mistake mistake;
  Side side;
  std::string_view id;  // The variant of a finding.
  /// A part of the form "[NAME|NAME:TEXT]" is shown only if the program has one of those libraries.
  std::string_view text;
  Traits needs{};  // The history must have these.
};

/// A setting of the client libraries that causes a mistake. explain/settings.h looks for it.
struct ClientSetting {
  std::string_view fixes;  // The ids of that mistake's fixes, separated by blanks.
  std::string_view name;   // It completes "The project sets ...".
  // These patterns ignore case, and a blank in them stands for an optional '.', '_' or '-'.
  const char* spellings;
  const char* harmful;  // It matches from a spelling to the end of its value.
  /// The libraries whose default causes the mistake. See CodeLeads::libraries.
  /// With "any", the requests show the value, and the spellings cover all ways to set it.
  std::string_view default_of = "any";
  bool acts_in_background = false;  // It is not the cause if a thread waits for the request.
};

/// `libraries` is WireTrace::libraries.
std::string text_of(const Fix& fix, const std::set<std::string>& libraries);

}  // namespace faultline::harness
