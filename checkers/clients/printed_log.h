// The checker "log" for the events that client programs print, as in Jepsen's Kafka test.
#pragma once

#include <string_view>

#include "checkers/clients/run_history.h"

namespace faultline::checkers {

/// Only the polls of final programs, which have `"final?": true`, are final reads. One of those
/// that assigns a partition with `"seek-to-beginning?": true` reads one whole replica, so it has to
/// return every acknowledged record itself.
///
/// `json_lines` are the events of `object`. Errors: an event is malformed.
Result<Verdict> check_printed_log(std::string_view json_lines, const ObjectHistory& object,
                                  const Guarantees& guarantees);

}  // namespace faultline::checkers
