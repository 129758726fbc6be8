#include "checkers/invariants/transaction_steps.h"

#include "catch2.h"
#include "has_only.h"

namespace faultline::checkers {
namespace {

TEST_CASE("transaction steps: an open transaction ends only as its holder or its timeout says") {
  using enum TransactionState::Phase;
  using Cause = TransactionStep::Cause;
  const TransactionState open{ongoing, {1, 5}, {}, 10s, {{"t", 0}}};
  TransactionalIdWatch begun("x", {.producer = {1, 5}});
  REQUIRE(begun.observe({Cause::add, {1, 5}, Time{}, Time{} + 10s, open}).empty());
  const auto then = [&](Cause cause, TransactionalProducer sender, TransactionState::Phase phase,
                        std::int32_t epoch, Duration at = 10s) {
    return ids_of(TransactionalIdWatch(begun).observe(
        {cause, sender, Time{} + at, no_deadline, {phase, {1, epoch}, {}, 10s, open.partitions}}));
  };

  for (const auto phase : {empty, ongoing, prepare_commit, prepare_abort, committed, aborted}) {
    for (std::int32_t epoch = 4; epoch <= 6; ++epoch) {
      CHECK(then(Cause::commit, {1, 5}, phase, epoch).empty() ==
            (phase == prepare_commit && epoch >= 5));
      CHECK(then(Cause::abort, {1, epoch}, phase, 6).empty() ==
            (phase == prepare_abort && epoch == 5));
      CHECK(then(Cause::init, {}, phase, epoch).empty() == (phase == prepare_abort && epoch == 6));
      CHECK(then(Cause::timer, {}, phase, epoch).empty() == (phase == prepare_abort && epoch == 6));
      CHECK(!then(Cause::other, {}, phase, epoch).empty());
    }
  }
  CHECK(then(Cause::timer, {}, prepare_abort, 6, 9s) == "expired-early/transaction");
  CHECK(then(Cause::add, {1, 5}, ongoing, 5) == "expiry-overdue/transaction");
  CHECK(ids_of(begun.observe({Cause::commit, {1, 5}, {}, {}, {prepare_commit, {1, 5}}})) ==
        "illegal-transition/partitions");
  CHECK(ids_of(begun.observe({.state = {aborted, {1, 5}}})) ==
        "illegal-transition/transaction-state");
}

}  // namespace
}  // namespace faultline::checkers
