#include "harness/systems/kafka/steps/member_steps.h"

#include <algorithm>
#include <utility>

#include "harness/systems/kafka/steps/client_values.h"

namespace faultline::harness {
namespace {

void perform_subscribe(Member& member, PostedStep& posted) {
  using enum MemberChoice::Form;
  posted.may_have_effect();
  member.subscribe({.topics = posted.step.topics,
                    .form = posted.step.regex ? pattern : list,
                    .assignor = posted.step.assignor});
  posted.succeed();
}

// One membership, from the step `join` to its end.
class SteppedMembership {
 public:
  SteppedMembership(Clock& clock, WorkloadState& state, Member& member, StepInbox& inbox,
                    PostedStep& join)
      : clock_(clock), state_(state), member_(member), inbox_(inbox), joining_(&join) {}
  SteppedMembership(const SteppedMembership&) = delete;
  SteppedMembership& operator=(const SteppedMembership&) = delete;
  ~SteppedMembership() { inbox_.member = nullptr; }

  void run(const Member::Work& work) {
    const client::ClientResult<> left = member_.stay(work, [&] {
      inbox_.member = &member_;
      member_.consumer().on_assignment([this] {
        has_news_ = true;
        inbox_.wake();
      });
      const client::ClientResult<> served = serve();
      inbox_.member = nullptr;
      const std::string error = member_.note(served);
      if (joining_ != nullptr) joining_->cut_short(error);
      if (served && leaving_ == nullptr) member_.consume(work);
    });

    // The member has given up its partitions, even if the coordinator has not heard of that.
    if (leaving_ != nullptr)
      left ? leaving_->succeed() : leaving_->cut_short(to_string(left.error()));
  }

 private:
  // Errors: those that end the membership.
  client::ClientResult<> serve() {
    while (!inbox_.is_closed() && leaving_ == nullptr) {
      has_news_ = false;
      TRY(member_.consumer().follow_group());
      if (joining_ != nullptr && member_.consumer().is_joined()) joining_->succeed();
      if (joining_ != nullptr && joining_->has_ended()) joining_ = nullptr;

      if (PostedStep* const posted = joining_ == nullptr ? inbox_.take() : nullptr) {
        TRY(perform(*posted));
      } else if (!has_news_ && !inbox_.is_closed()) {
        const Result<> woken = inbox_.wait(after(clock_.now(), longest_rest()));
        if (!woken && woken.error() == Errc::cancelled) return woken.error();
      }
    }
    return {};
  }

  // The pause until an idle member asks again for positions that it could not get. It also keeps
  // the member within max.poll.interval.ms.
  Duration longest_rest() const {
    const ClientTimes& times = member_.times();
    return std::min(times.heartbeat, times.max_poll.value_or(Duration::max()) / 2);
  }

  client::ClientResult<> perform(PostedStep& posted) {
    const client::Offsets positions = member_.consumer().positions();
    const ClientOperation operation = posted.step.operation;
    if (operation == ClientOperation::assignment) {
      posted.succeed(partitions_value(member_.consumer().owned()));
      return {};
    }
    if (operation == ClientOperation::subscribe) {
      perform_subscribe(member_, posted);
      return {};
    }
    if (operation == ClientOperation::commit_offsets && positions.empty()) {
      posted.fail("the member has no position");
      return {};
    }

    posted.may_have_effect();
    if (operation == ClientOperation::poll) return poll(posted);
    if (operation == ClientOperation::join) joining_ = &posted;
    if (operation == ClientOperation::leave) leaving_ = &posted;
    if (operation == ClientOperation::commit_offsets)
      posted.end(step_outcome(member_.commit(), offsets_value(positions)));
    return {};
  }

  // The client's poll returns early for a rebalance.
  client::ClientResult<> poll(PostedStep& posted) {
    const Time end = after(clock_.now(), posted.step.wait);
    for (;;) {
      const auto records = member_.poll(std::max(end - clock_.now(), Duration{}));
      if (!records) {
        posted.fail(to_string(records.error()));
        return records.error();
      }
      if (records->empty() && clock_.now() < end) continue;
      member_.record_poll(*records, member_.generation());
      posted.succeed(records_value(state_, *records));
      return {};
    }
  }

  // These members never change.
  Clock& clock_;
  WorkloadState& state_;
  Member& member_;
  StepInbox& inbox_;
  // These members change, and exist only in memory.
  PostedStep* joining_;
  PostedStep* leaving_ = nullptr;
  bool has_news_ = false;  // Whether an assignment has come that the member has not followed.
};

}  // namespace

void perform_member_steps(Env& env, WorkloadState& state, Member& member, const Member::Work& work,
                          StepInbox& inbox) {
  while (PostedStep* const posted = inbox.await()) {
    if (posted->step.operation == ClientOperation::join) {
      posted->may_have_effect();
      SteppedMembership(env.clock, state, member, inbox, *posted).run(work);
    } else if (posted->step.operation == ClientOperation::assignment) {
      posted->succeed(partitions_value({}));
    } else if (posted->step.operation == ClientOperation::subscribe) {
      perform_subscribe(member, *posted);
    } else {
      posted->fail("the member is not in its group");
    }
  }
}

}  // namespace faultline::harness
