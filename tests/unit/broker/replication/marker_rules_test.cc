// Tests which markers a leader appends, and how they change the producer's state.
#include "broker/replica/replication/marker_rules.h"

#include "catch2.h"

namespace faultline::replication {

TEST_CASE("markers: stale markers are refused, and a duplicate does not end the next transaction") {
  ProducerEntry entry;
  entry.epoch = 5;
  entry.last_marker = {3, 40};
  entry.transaction_start = 100;
  const auto checked = [&](std::int16_t epoch, bool bumps, MarkerSource source) {
    return check_marker({1, epoch, true, bumps, source}, &entry);
  };
  CHECK(checked(4, false, {3, 41}) == MarkerVerdict::invalid_producer_epoch);
  CHECK(checked(6, true, {2, -1}) == MarkerVerdict::coordinator_fenced);
  CHECK(checked(6, true, {3, -1}) == MarkerVerdict::append);
  CHECK(checked(5, true, {3, -1}) == MarkerVerdict::invalid_producer_epoch);
  CHECK(checked(5, false, {3, 40}) == MarkerVerdict::needless);
  CHECK(checked(5, false, {3, 41}) == MarkerVerdict::append);
  entry.transaction_start.reset();
  CHECK(checked(5, true, {3, -1}) == MarkerVerdict::needless);
  CHECK(checked(5, false, {4, 40}) == MarkerVerdict::append);  // Fences the old coordinator.
}

TEST_CASE(
    "markers: an operator can end an open transaction, but cannot fence or create a producer") {
  Marker marker{.producer_id = 1, .epoch = 5, .by_operator = true};
  CHECK(check_marker(marker, nullptr) == MarkerVerdict::needless);
  ProducerEntry entry;
  entry.epoch = 5;
  CHECK(check_marker(marker, &entry) == MarkerVerdict::needless);
  entry.transaction_start = 100;
  CHECK(check_marker(marker, &entry) == MarkerVerdict::append);
  marker.epoch = 6;
  CHECK(check_marker(marker, &entry) == MarkerVerdict::invalid_producer_epoch);
}

TEST_CASE("markers: a producer with an open transaction can write only transactional batches") {
  ProducerStates states;
  states.appended({.producer_id = 1,
                   .epoch = 0,
                   .first_sequence = 0,
                   .last_sequence = 0,
                   .transactional = true},
                  {});
  const ProducerVerdict verdict =
      states.check({.producer_id = 1, .epoch = 0, .first_sequence = 1, .last_sequence = 1});
  CHECK(std::get<ProducerError>(verdict) == ProducerError::transaction_open);
}

}  // namespace faultline::replication
