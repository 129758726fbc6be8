#include "harness/run/control_run.h"

#include "base/random.h"
#include "catch2.h"

namespace faultline::harness {

TEST_CASE("control run: each fault keeps its time, target and restart, and no disk fails") {
  using enum FaultKind;
  RandomStream random(1);
  Scenario stated;
  for (int i = 0; i < 500; ++i) {
    FaultSpec& fault = stated.faults.emplace_back();
    fault.kind = fault_infos()[random.below(fault_infos().size())].kind;
    fault.node = "store-" + std::to_string(random.below(3));
    fault.at.low = fault.at.high = random.between(Duration{}, Duration(9s));
    fault.lasts = Range<Duration>{2s, 2s};
    fault.turn = random.between(0, 5);
  }

  const Scenario control = with_sound_disks(stated);
  REQUIRE(control.faults.size() == stated.faults.size());
  for (std::size_t i = 0; i < control.faults.size(); ++i) {
    const FaultSpec& before = stated.faults[i];
    const FaultSpec& fault = control.faults[i];
    CHECK((fault.node == before.node && fault.turn == before.turn));
    CHECK(fault.at.low - before.at.low == (before.kind == restore_backup ? 2s : 0s));
    CHECK(info_of(fault.kind).restart_after.has_value() ==
          info_of(before.kind).restart_after.has_value());
    CHECK_FALSE(destroys_data(fault.kind));
    for (const FaultKind error :
         {sync_error, write_error, read_error, metadata_error, disk_full, read_only})
      CHECK(fault.kind != error);
    if (before.kind == power_loss || before.kind == partition) CHECK(fault == before);
  }
}

}  // namespace faultline::harness
