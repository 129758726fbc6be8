// Tests that a view of the trace grants only what its type lists.
#include "app/trace/trace_view.h"

#include "catch2.h"

namespace faultline::harness {

TEST_CASE("trace view: it can be narrowed, and cannot be widened") {
  using View = TraceView<InputTrace, const RunTrace>;
  STATIC_REQUIRE(std::is_same_v<decltype(std::declval<View>().inputs()), InputTrace&>);
  STATIC_REQUIRE(std::is_same_v<decltype(std::declval<View>().run()), const RunTrace&>);
  STATIC_REQUIRE(std::is_convertible_v<View, TraceView<const InputTrace>>);
  STATIC_REQUIRE_FALSE(std::is_convertible_v<View, TraceView<RunTrace>>);
  STATIC_REQUIRE_FALSE(std::is_convertible_v<View, TraceView<const WireTrace>>);
  STATIC_REQUIRE_FALSE(std::is_convertible_v<const AppTrace&, View>);
}

}  // namespace faultline::harness
