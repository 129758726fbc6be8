#include "harness/systems/kafka/clients/group_load.h"

#include "harness/systems/kafka/clients/member.h"
#include "harness/systems/kafka/steps/member_steps.h"

namespace faultline::harness {
namespace {

// The probability that a member fetches the committed offsets before a commit. Without this fetch,
// the new commit would hide the loss of an earlier commit.
constexpr Ratio checked_commits{1, 3};
constexpr Duration commit_retry_pause = 100ms;  // retry.backoff.ms

class GroupLoad {
 public:
  GroupLoad(Env& env, WorkloadState& state, const Group& spec, MemberLife& life)
      : clock_(env.clock),
        state_(state),
        spec_(spec),
        life_(life),
        mode_(commit_mode_of(state.scenario, spec)),
        member_(env, state, spec, times_of(state.scenario, spec), life),
        checks_(member_.stream("check")) {}

  void run(Env& env) {
    Member::Work work{.process = [this](const auto& records) { process(records); },
                      .before_revoking =
                          [this] {
                            if (life_.steps != nullptr && !state_.stopping) return;
                            member_.spend(spec_.work);
                            commit();
                          }};
    if (life_.steps != nullptr) perform_member_steps(env, state_, member_, work, *life_.steps);
    if (commits_by_timer()) work.beside = [this] { commit_by_timer(); };
    member_.run(work);
  }

 private:
  bool commits_by_timer() const {
    return mode_ == CommitMode::automatic || mode_ == CommitMode::background;
  }

  void process(const std::vector<client::ConsumerRecord>& records) {
    if (!records.empty()) work_on(records);
    const bool is_due = mode_ == CommitMode::after && clock_.now() >= next_commit_;
    if (member_.consumer().owned().empty() || (!is_due && !member_.can_pay())) return;
    const bool has_failed = reads_back() && !member_.fetch_offsets(member_.consumer().owned());
    if (!has_failed || !state_.checks_each_commit()) commit();
  }

  // A fetch before each commit would often be the request that waits for a failing coordinator, in
  // place of the commit. A commit that was slow has probably met a fault, so it is always checked.
  bool reads_back() {
    const bool is_drawn = checks_.chance(checked_commits);
    if (state_.traits.read_back == ReadBack::never) return false;
    if (state_.traits.read_back == ReadBack::at_random) return is_drawn;
    return is_drawn || was_slow_ || state_.checks_each_commit();
  }

  // If a commit can come before the work is done, the poll is recorded only after the work. So a
  // member that dies in between counts as never having received the records.
  void work_on(const std::vector<client::ConsumerRecord>& records) {
    const std::int32_t generation = member_.generation();
    const bool may_commit_early = mode_ == CommitMode::before || mode_ == CommitMode::background;
    if (mode_ == CommitMode::before && clock_.now() >= next_commit_) commit();
    if (!may_commit_early) member_.record_poll(records, generation);

    is_working_ = true;
    member_.spend(spec_.work);
    is_working_ = false;
    work_done_.notify_all();

    if (may_commit_early) member_.record_poll(records, generation);
  }

  void commit_by_timer() {
    while (sleep_until(after(clock_.now(), member_.times().commit_every)) && !state_.stopping) {
      if (mode_ == CommitMode::automatic && !work_done_.wait_until([this] { return !is_working_; }))
        return;
      if (!is_committing_) commit();
    }
  }

  // Returns the deadline for retrying a commit. The Java client's commitSync() retries for
  // default.api.timeout.ms, and librdkafka waits one session timeout for a coordinator.
  Time end_of_retries() const {
    if (!state_.traits.has_java_clients || commits_by_timer()) return clock_.now();
    return spec_.library == ClientLibrary::java ? member_.deadline()
                                                : after(clock_.now(), member_.times().session);
  }

  /// Makes one commit attempt. Returns true if it failed with a retriable error.
  bool try_commit() {
    const client::ClientResult<> result = member_.commit();
    return !result && result.error().retriable();
  }

  // Only one commit runs at a time, so that an older commit cannot overwrite a newer commit.
  void commit() {
    if (!commit_done_.wait_until([this] { return !is_committing_; }) ||
        member_.consumer().positions().empty())
      return;

    is_committing_ = true;
    const Time began = clock_.now();
    const Time gives_up = end_of_retries();
    while (try_commit() && clock_.now() + commit_retry_pause < gives_up) {
      if (!sleep_until(after(clock_.now(), commit_retry_pause))) break;
    }
    was_slow_ = clock_.now() - began > member_.times().request / 10;
    next_commit_ = after(clock_.now(), member_.times().commit_every);
    is_committing_ = false;
    commit_done_.notify_all();
  }

  // These members never change.
  Clock& clock_;
  WorkloadState& state_;
  const Group& spec_;
  MemberLife& life_;
  const CommitMode mode_;
  // These members change, and exist only in memory.
  Member member_;
  RandomStream checks_;
  Time next_commit_{};
  bool was_slow_ = false;  // The last commit.
  bool is_working_ = false;
  bool is_committing_ = false;
  Condition work_done_;
  Condition commit_done_;
};

}  // namespace

void run_group_member(Env& env, WorkloadState& state, const Group& spec, MemberLife& life) {
  GroupLoad(env, state, spec, life).run(env);
}

}  // namespace faultline::harness
