// Tests that hanging or overdue transactions are reported, and that transactions that may still end
// are not.
#include "checkers/invariants/transaction_watch.h"

#include "catch2.h"

namespace faultline::checkers {

TEST_CASE(
    "transaction watch: an open transaction hangs unless a coordinator has both its producer and "
    "its partition") {
  const std::vector<CoordinatedTransaction> known{{"a", 7, 0, 3s, false, {{"t", 0}}}};
  const auto checked = [&](const OpenTransaction& open) {
    return check_open_transactions({&open, 1}, known);
  };
  CHECK(checked({{"t", 0}, 7, 5}).empty());
  CHECK(checked({{"t", 1}, 7, 5}).at(0).anomaly == anomaly::hanging_transaction);
  CHECK(checked({{"t", 0}, 8, 5}).size() == 1);
}

TEST_CASE(
    "transaction watch: only fault-free time counts, and the timer restarts for each transaction "
    "and phase") {
  std::vector<CoordinatedTransaction> known{{"a", 7, 0, 3s, false, {}}};
  TransactionWatch watch;
  CHECK(watch.observe_stability(Time(0s), known).empty());
  watch.observe_instability();
  CHECK(watch.observe_stability(Time(4s), known).empty());
  known[0].started_ms = 1;
  CHECK(watch.observe_stability(Time(8s), known).empty());
  CHECK(watch.observe_stability(Time(11s), known).empty());
  CHECK(watch.observe_stability(Time(12s), known).at(0).anomaly == anomaly::transaction_overdue);
  known[0].prepared = true;
  CHECK(watch.observe_stability(Time(13s), known).empty());
  CHECK(watch.observe_stability(Time(23s), known).empty());
  CHECK(watch.observe_stability(Time(24s), known).size() == 1);
}

TEST_CASE("transactions: with wrong clocks, a new coordinator gets the whole timeout") {
  TransactionWatch watch;
  std::vector<CoordinatedTransaction> known(1);
  known[0].timeout = 3s;
  known[0].coordinator_epoch = 12;
  CHECK(watch.observe_stability(Time(0s), known).empty());

  known[0].coordinator_epoch = 13;
  CHECK(watch.observe_stability(Time(2s), known).empty());
  CHECK(watch.observe_stability(Time(5s), known).empty());
  CHECK(watch.observe_stability(Time(6s), known).size() == 1);
}

}  // namespace faultline::checkers
