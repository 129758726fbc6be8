// A StepInbox carries steps from the harness, which runs outside the world, to the process of one
// client. It outlives that client's processes.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "harness/systems/kafka/steps/client_step.h"
#include "runtime/sync.h"

namespace faultline::harness {

class Member;
struct MemberLife;
class StepInbox;

/// One step, from its beginning to its outcome. It lasts as long as the run, because its client may
/// go on with it after its timeout.
class PostedStep {
 public:
  PostedStep(ClientStep arguments, StepPerformer::End end)
      : step(std::move(arguments)), end_(std::move(end)) {}

  bool has_ended() const { return end_ == nullptr; }
  /// Only the first outcome counts. One that is not `done` gets `value_without_result`.
  void end(StepOutcome outcome);
  void succeed(Node value = {}) { end({.value = std::move(value)}); }
  void fail(std::string why) { end({.kind = StepOutcome::Kind::failed, .error = std::move(why)}); }
  /// Ends the step without its client: it has failed, unless it may have an effect.
  void cut_short(std::string why);
  /// The client calls this before it does anything that it cannot take back.
  void may_have_effect() { may_have_effect_ = true; }

  const ClientStep step;
  std::vector<std::int64_t> values;  // Those of the records of a send.
  std::int64_t key_number = 0;       // The history's number for `step.key`.
  StepInbox* of_member = nullptr;    // The inbox of `step.member`.
  Node value_without_result;

 private:
  StepPerformer::End end_;
  bool may_have_effect_ = false;
};

class StepInbox {
 public:
  // --- for the harness ---

  void post(PostedStep& posted);
  /// Cuts short all steps that wait or are under way.
  void cut_short(const std::string& why);
  /// The workload is over, so no step follows.
  void close();
  /// While it is set, the client gets no step, as if the inbox were closed. Steps keep waiting.
  void set_withheld(bool is_withheld);

  // --- for the client ---

  bool is_closed() const { return is_closed_ || is_withheld_; }
  /// Returns the next step, or nullptr if none waits.
  PostedStep* take();
  /// Suspends until there is a step. Returns: nullptr if the inbox is closed or the fiber
  /// cancelled.
  PostedStep* await();
  /// Suspends until a step is posted, the inbox is closed, or wake() is called.
  /// Errors: timed_out, cancelled.
  Result<> wait(Time deadline) { return changed_.wait(deadline); }
  void wake() { changed_.notify_all(); }

  MemberLife* life = nullptr;  // It is set for a producer and for the member of a [[group]].
  Member* member = nullptr;    // It is set while that member is in its group.

 private:
  std::deque<PostedStep*> waiting_;
  std::vector<PostedStep*> taken_;
  bool is_closed_ = false;
  bool is_withheld_ = false;
  Condition changed_;
};

}  // namespace faultline::harness
