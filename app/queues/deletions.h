// Works out which messages a request has deleted, such as XTRIM or queue.purge. Pure.
//
// Only the history of a record uses the result. For the verdict, the server is asked what it has.
#pragma once

#include "app/queues/queue_log.h"

namespace faultline::harness {

/// Returns indices into `log.messages`. Requires: the event's kind is `deleted`.
std::vector<std::size_t> messages_deleted_by(const QueueEvent& event, const QueueLog& log);

}  // namespace faultline::harness
