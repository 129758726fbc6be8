// TraceView is a reference to some parts of an AppTrace. Its type says which parts its holder may
// read and write, and the compiler refuses all other access:
//
//   void note_end(TraceView<InputTrace, const RunTrace> trace) {
//     trace.inputs().input_ended = trace.run().ended;
//   }
//
// A trace or a wider view converts to it. `const AppTrace` in the list makes all parts readable.
#pragma once

#include <type_traits>

#include "app/trace/trace.h"

namespace faultline::harness {

template <typename Wanted, typename... Parts>
concept GrantedBy = (std::is_convertible_v<Parts*, Wanted*> || ...);

template <typename... Parts>
class TraceView {
  using Whole = std::conditional_t<(std::is_const_v<Parts> && ...), const AppTrace, AppTrace>;

 public:
  /// Requires: `trace` outlives the view.
  TraceView(Whole& trace) : trace_(&trace) {}
  template <typename... Wider>
    requires(GrantedBy<Parts, Wider...> && ...)
  TraceView(TraceView<Wider...> wider) : trace_(wider.trace_) {}

  auto& run() const { return part<RunTrace>(); }
  auto& problems() const { return part<ProblemTrace>(); }
  auto& progress() const { return part<ProgressTrace>(); }
  auto& processes() const { return part<ProcessTrace>(); }
  auto& inputs() const { return part<InputTrace>(); }
  auto& outputs() const { return part<OutputTrace>(); }
  auto& wire() const { return part<WireTrace>(); }
  auto& files() const { return part<FileTrace>(); }
  auto& all() const { return part<AppTrace>(); }

 private:
  template <typename...>
  friend class TraceView;

  template <GrantedBy<std::remove_const_t<Parts>...> Part>
  std::conditional_t<GrantedBy<Part, Parts...>, Part, const Part>& part() const {
    return *trace_;
  }

  Whole* trace_;
};

/// The view of the code that reads a program's connections and file calls.
using ConnectionView = TraceView<WireTrace, FileTrace, ProblemTrace, const AppTrace>;
/// The view of the code that sends a program its input, and follows what becomes of it.
using InputView = TraceView<InputTrace, WireTrace, ProblemTrace, const AppTrace>;

}  // namespace faultline::harness
