// Changes all partitions that one event affects.
#pragma once

#include <utility>
#include <vector>

#include "broker/controller/controller.h"

namespace faultline::controller {

/// Applies the result of `make_change` to every partition for which `concerned` returns true.
template <class Concerned, class MakeChange>
void Controller::change_partitions(Concerned&& concerned, MakeChange&& make_change) {
  /// The records are copied, because each decision changes the image.
  std::vector<PartitionRecord> affected;
  for (const auto& [id, topic] : image_.topics()) {
    for (const PartitionRecord& partition : topic.partitions) {
      if (concerned(partition)) affected.push_back(partition);
    }
  }
  for (const PartitionRecord& partition : affected) change(partition, make_change(partition));
}

}  // namespace faultline::controller
