// Tests that hanging or overdue transactions are reported, and that transactions that may still end
// are not.
#include "checkers/invariants/transaction_watch.h"

#include <catch2/catch.hpp>

namespace faultline::checkers {

TEST_CASE("transaction watch: an open transaction hangs unless a coordinator has both its producer and its partition") {
  const std::vector<CoordinatedTransaction> known{{"a", 7, 0, 3s, false, {{"t", 0}}}};
  const auto judged = [&](const OpenTransaction& open) { return check_open_transactions({&open, 1}, known); };
  CHECK(judged({{"t", 0}, 7, 5}).empty());
  CHECK(judged({{"t", 1}, 7, 5}).at(0).anomaly == anomaly::hanging_transaction);
  CHECK(judged({{"t", 0}, 8, 5}).size() == 1);
}

TEST_CASE("transaction watch: only fault-free time counts, for each transaction and phase anew") {
  std::vector<CoordinatedTransaction> known{{"a", 7, 0, 3s, false, {}}};
  TransactionWatch watch;
  CHECK(watch.observe_calm(Time(0s), known).empty());
  watch.observe_trouble();
  CHECK(watch.observe_calm(Time(4s), known).empty());
  known[0].started_ms = 1;
  CHECK(watch.observe_calm(Time(8s), known).empty());
  CHECK(watch.observe_calm(Time(11s), known).empty());
  CHECK(watch.observe_calm(Time(12s), known).at(0).anomaly == anomaly::transaction_overdue);
  known[0].prepared = true;
  CHECK(watch.observe_calm(Time(13s), known).empty());
  CHECK(watch.observe_calm(Time(23s), known).empty());
  CHECK(watch.observe_calm(Time(24s), known).size() == 1);
}

}  // namespace faultline::checkers
