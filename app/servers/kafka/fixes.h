// The known mistakes of Kafka applications, each with its usual fix. The network traffic does not
// show a client's settings, so a fix that depends on a setting begins with "If".
//
// The libraries that a fix may name are those of WireLog::note_libraries().
#pragma once

#include <vector>
#include "app/model/fix.h"

namespace faultline::harness {

std::vector<Fix> kafka_fixes();
std::vector<ClientSetting> kafka_settings();

/// The log names these itself, because no history of a record shows them.
namespace mistakes {

inline constexpr std::string_view library_fix =
    "The bug is in the client library, not in your program. Try its newest release, or file a bug "
    "and attach the report.";

inline constexpr Fix reused_sequence{{}, {}, "sequence-reused", library_fix};
inline constexpr Fix skipped_sequence{{}, {}, "sequence-skipped", library_fix};
inline constexpr Fix commit_after_failure{
    {},
    {},
    "failed-send-committed",
    "The bug is in the client library, which must refuse such a commit. Until it does, wait for "
    "the result of each send before you commit, and abort if one has failed."};
inline constexpr Fix commit_after_abort{{}, {}, "new-epoch-in-transaction", library_fix};
inline constexpr Fix abort_after_commit{{}, {}, "abort-after-commit", library_fix};
inline constexpr Fix aborted_delivered{{}, {}, "aborted-records-delivered", library_fix};
inline constexpr Fix forgotten_retry{{}, {}, "retry-beyond-window", library_fix};
inline constexpr Fix lost_offset_fetch{
    {},
    {},
    "offset-fetch-not-retried",
    "The bug is in the client library. No record is lost, and a restart ends the stall, so watch "
    "the group's lag. For librdkafka it is issue 5586."};
inline constexpr Fix of_broker{
    {},
    {},
    "broker-suspected",
    "The program is known to use its client library correctly. Look for the mistake in what the "
    "brokers responded, and then in the library."};
inline constexpr Fix read_uncommitted{
    {},
    {},
    "read-uncommitted",
    "Read only committed records[properties: (isolation.level=read_committed)]. If your client has "
    "no such setting, upgrade it."};

}  // namespace mistakes

}  // namespace faultline::harness
