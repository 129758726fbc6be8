#include "harness/systems/kafka/steps/step_inbox.h"

namespace faultline::harness {

void PostedStep::end(StepOutcome outcome) {
  if (has_ended()) return;
  if (outcome.kind != StepOutcome::Kind::done) outcome.value = value_without_result;
  std::exchange(end_, nullptr)(std::move(outcome));
}

void PostedStep::cut_short(std::string why) {
  using enum StepOutcome::Kind;
  end({.kind = may_have_effect_ ? unknown : failed, .error = std::move(why)});
}

void StepInbox::post(PostedStep& posted) {
  ENSURE(!is_closed_);
  waiting_.push_back(&posted);
  wake();
}

void StepInbox::cut_short(const std::string& why) {
  for (PostedStep* const posted : std::exchange(taken_, {})) posted->cut_short(why);
  for (PostedStep* const posted : std::exchange(waiting_, {})) posted->cut_short(why);
}

void StepInbox::close() {
  is_closed_ = true;
  cut_short("the workload is over");
  wake();
}

void StepInbox::set_withheld(bool is_withheld) {
  is_withheld_ = is_withheld;
  wake();
}

// A step that has timed out while it waited has failed, so it must not be performed.
PostedStep* StepInbox::take() {
  const auto has_ended = [](const PostedStep* posted) { return posted->has_ended(); };
  std::erase_if(taken_, has_ended);
  std::erase_if(waiting_, has_ended);
  if (waiting_.empty() || is_withheld_) return nullptr;
  taken_.push_back(waiting_.front());
  waiting_.pop_front();
  return taken_.back();
}

PostedStep* StepInbox::await() {
  PostedStep* next = take();
  while (next == nullptr && !is_closed() && wait(no_deadline)) next = take();
  return next;
}

}  // namespace faultline::harness
