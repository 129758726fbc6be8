// Describes a quorum message for a report. The format is in docs/internals/formats/quorum.md.
#pragma once

#include "base/result.h"
#include "base/slice.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// `frame` holds the bytes after the length prefix. Returns the same errors as
/// quorum::decode_message().
Result<reports::Content> quorum_content(const Slice& frame);

}  // namespace faultline::harness
