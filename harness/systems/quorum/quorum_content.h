// What a message of the quorum says, for a report. Format: docs/internals/formats/quorum.md.
#pragma once

#include "base/result.h"
#include "base/slice.h"
#include "reports/page/diagram.h"

namespace faultline::harness {

/// `frame`: what follows the length. Errors: those of quorum::decode_message().
Result<reports::Content> quorum_content(const Slice& frame);

}  // namespace faultline::harness
