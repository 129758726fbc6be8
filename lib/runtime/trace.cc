#include "runtime/trace.h"

#include <algorithm>
#include <utility>

namespace faultline {

void Trace::set_threshold(TraceLevel level, Thresholds of_components) {
  threshold_ = level;
  of_components_ = std::move(of_components);
  lowest_ = level;
  for (const auto& [component, own] : of_components_) lowest_ = std::min(lowest_, own);
}

TraceLevel Trace::threshold_of(const TracePoint& point) const {
  const auto own = of_components_.find(point.name.substr(0, point.name.find('.')));
  return own == of_components_.end() ? threshold_ : own->second;
}

}  // namespace faultline
