// Messages to bytes and back. M is a struct with a table of fields (schema.h). The definitions are instantiated once for each
// message, in its .cc file, so that code that includes a message's header does not compile its codec.
#pragma once

#include <string>

#include "base/result.h"
#include "base/slice.h"
#include "codec/encoder.h"
#include "codec/schema.h"

namespace faultline::codec {

class Reader;

/// Reads a whole message body; `records` fields share `body`.
///
/// Requires: `version` is one that api.h lists for M.
/// Errors:   truncated, malformed (also when bytes are left over), too_large; the detail is the path of the field.
template <class M>
Result<M> decode(const Slice& body, Version version);
/// The same for what is left in `reader`, within that reader's limits, and as leniently as it reads.
template <class M>
Result<M> decode(Reader& reader, Version version);

/// Appends `message` to `encoder`. Requires: as decode. Fields that `version` does not have are left out.
template <class M>
void encode(Encoder& encoder, const M& message, Version version);

/// One line for traces: "{throttle_time_ms=0, topics=[{name=a}]}", with the fields of `version` only; records as their size.
template <class M>
std::string print(const M& message, Version version);

}  // namespace faultline::codec
