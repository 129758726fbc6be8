// The causes that lie between a program and a queue of RabbitMQ, Redis or NATS. Pure.
//
// Like those of cause.h, they state only what the trace shows. `it` names the record.
#pragma once

#include "harness/app/explain/explanation.h"
#include "harness/app/explain/history.h"
#include "harness/app/explain/mistakes.h"

namespace faultline::harness {

/// Explains a record that is missing in a queue, although the program has published it or believes
/// so. Returns nothing in any other case.
std::optional<Explanation> cause_of_lost_publish(const History& run, const std::string& it);
/// Explains a record that was never written. `missing_step` completes "before ...". Requires: its
/// input is in a queue.
Explanation cause_of_lost_message(const History& run, const History& baseline,
                                  const std::string& it, const std::string& missing_step);
/// Returns why the queue has delivered the input again after the write `first`, such as "was killed
/// before its ack". Requires: `delivery` has a move.
std::string reason_of_redelivery(const History& run, const Step& first, const Step& delivery);
/// Requires: `write` is a call to a server.
const mistakes::Mistake& mistake_of_repetition(const AppTrace& seen, const ServerCall& write);

/// Explains why input stays in a queue, if the trace shows that.
std::optional<Explanation> cause_of_waiting_input(const AppTrace& seen);
/// Returns the mistake of a program that a bad record blocks.
const mistakes::Mistake& mistake_of_poison(const AppTrace& seen);

/// Returns a sentence if the queues show why a baseline has no output, and else an empty string.
std::string hint_from_queues(const Program& program, const AppTrace& seen);

}  // namespace faultline::harness
