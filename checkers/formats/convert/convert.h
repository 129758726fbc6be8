// Converts histories from one format to another.
#pragma once

#include "checkers/formats/write/event_writer.h"

namespace faultline::formats {

/// Writes all events of `reader`, which reads the format `from`, in the format `to`.
///
/// Returns: what was left out. Errors: the reader's; the history does not fit the workload; the
/// format cannot express it.
Result<LeftOut> convert(EventReader& reader, Format from, Format to, const WriteOptions& options,
                        const TextSink& sink);

}  // namespace faultline::formats
