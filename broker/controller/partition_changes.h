// Changes all partitions that one event affects.
#pragma once

#include "broker/controller/controller.h"

namespace faultline::controller {

/// Applies the result of `make_change` to every partition for which `concerned` returns true.
template <class Concerned, class MakeChange>
void Controller::change_partitions(Concerned&& concerned, MakeChange&& make_change) {
  // A decision replaces the partition's record in place, so the loops stay valid.
  for (const auto& [id, topic] : image_.topics()) {
    for (const PartitionRecord& partition : topic.partitions) {
      if (concerned(partition)) change(PartitionRecord(partition), make_change(partition));
    }
    config_.pause();
  }
}

}  // namespace faultline::controller
