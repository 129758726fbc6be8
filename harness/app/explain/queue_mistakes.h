// The known mistakes of programs that use RabbitMQ, Redis or NATS. The three systems allow the same
// mistakes, and each has its own words and its own fix. Its page in docs/applications/ lists them.
#pragma once

#include "harness/app/explain/mistakes.h"
#include "harness/programs/program.h"

namespace faultline::harness::mistakes {

/// A mistake that a system does not allow has no id.
struct QueueMistakes {
  Mistake no_ack;          // The server forgets a message when it delivers it.
  Mistake early_ack;       // The ack precedes the work.
  Mistake ack_of_failure;  // The ack or the rejection follows a failed write.
  Mistake unconfirmed;     // Nothing waits for the confirm of a publish.
  Mistake transient;
  Mistake skips_backlog;
  Mistake delivery_limit;
  Mistake repeated_publish;
  Mistake no_reconnect;
  Mistake never_acknowledged;
  Mistake poison;
};

const QueueMistakes& of_queue(Protocol protocol);

inline constexpr Mistake redelivered{
    "redelivery-not-idempotent",
    "A message can be delivered again until the server has its ack. Give its id a unique "
    "constraint, and insert with ON CONFLICT DO NOTHING."};
inline constexpr Mistake job_not_retried{
    "job-not-retried",
    "A job whose write has failed must run again. Let the error reach the queue, and allow enough "
    "attempts for an outage (in BullMQ: `attempts` and `backoff`, which default to one attempt). "
    "If "
    "failed jobs are handled elsewhere, name them with --dead-letter."};

}  // namespace faultline::harness::mistakes
