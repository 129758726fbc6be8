// The file that a broker writes at the end of an orderly shutdown, when everything is on the disk.
// It holds the broker epoch. At the next registration it proves that the logs lack nothing, not
// even records that were acknowledged before their sync (KIP-966).
//
//   clean-shutdown    "broker-epoch N" in the form of the log's checkpoints:
//                     docs/internals/formats/checkpoint.md
#pragma once

#include "base/result.h"
#include "base/time.h"
#include "broker/metadata/records.h"
#include "runtime/disk.h"
#include "runtime/trace.h"

namespace faultline {

/// The broker is about to write the file.
inline constexpr TracePoint closes_cleanly{"broker.closes_cleanly", TraceLevel::debug};

/// Returns the epoch of the previous incarnation, if it shut down cleanly. Removes the file
/// durably, since the file describes only one shutdown. Errors: as the disk. An unreadable file
/// proves nothing, and is not an error.
Result<metadata::BrokerEpoch> take_clean_shutdown(Disk& disk, Trace& trace, Time deadline);

/// Writes the file and makes it durable. Requires: every log is closed. Errors: as replace_file.
Result<> note_clean_shutdown(Disk& disk, metadata::BrokerEpoch epoch, Time deadline);

}  // namespace faultline
