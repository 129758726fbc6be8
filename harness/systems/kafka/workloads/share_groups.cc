// The workload of the [[share_group]] tables. shares/share_load.h has the programs of its nodes.
#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/shares/check_shares.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/shares/share_ledger.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/tolerance.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/group_watch.h"
#include "harness/systems/kafka/workloads/needed_requests.h"
#include "harness/systems/kafka/workloads/retrying_admin.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class ShareGroupsWorkload final : public Workload {
 public:
  explicit ShareGroupsWorkload(ScenarioClients& clients) : Workload(clients) {
    if (state_.spec.share_groups.empty()) return;
    checkers::ShareHistory& history = state_.recorder.shares();
    history.view_lag = state_.traits.has_known_timers ? 100ms : 1000ms;
    for (const ShareGroup& table : state_.spec.share_groups) {
      ShareLedger& ledger = ledgers_.emplace_back(state_, table);
      GroupRoster* const roster = watches_.add(table);
      for (std::int64_t i = 0; i < table.count; ++i)
        add_member(ledger, roster, ScenarioClients::node_name(table.name, i));
    }
    observer_ = state_.run.add_node(std::string(share_observer_name), [this](Env& env) {
      run_share_observer(env, state_, ledgers_);
    });
  }

  bool set_up(RetryingAdmin& admin) override {
    for (const ShareGroup& table : state_.spec.share_groups) {
      if (!set_up_share_group(admin, state_, table)) return false;
      admin.note_step();
    }
    return true;
  }

  void name_requests(NeededRequests& needed) const override {
    using enum protocol::ApiKey;
    for (const ShareGroup& table : state_.spec.share_groups)
      needed.add("the share group " + table.name,
                 {share_group_heartbeat, share_fetch, share_acknowledge});
  }

  void start() override {
    if (observer_ != sim::no_node) state_.world.restart(observer_, Duration{});
    watches_.start();
  }

  bool has_recovered(const RecentWork& /*work*/) const override { return watches_.are_settled(); }

  void before_end(const std::string& node) override { note_fault(node, Event::crashed); }
  void on_pause(const std::string& node, bool is_paused) override {
    note_fault(node, is_paused ? Event::paused : Event::resumed);
  }
  void before_new_partition(const TopicPartition& partition) override {
    for (ShareLedger& ledger : ledgers_) ledger.note_added_partition(partition);
  }

  // A step may have allowed the loss of records since the groups subscribed.
  void stop() override {
    for (const ShareLedger& ledger : ledgers_) {
      for (checkers::ShareSubscription& one : ledger.history().partitions) {
        const std::string& topic =
            state_.recorder.history().topic_partitions.at(one.partition).topic;
        one.may_lose_records =
            state_.topics[topic].may_lose_committed || may_lose_share_state(state_);
      }
    }
  }

  // Only after the final reads no record and no transaction is on its way.
  bool outlasts_final_reads() const override { return true; }

  std::optional<Time> finish(Time deadline) override {
    state_.recorder.shares().timer_percent = shortest_timer_percent(state_.scenario);
    if (ledgers_.empty()) return deadline;
    if (!await_watches(deadline)) return std::nullopt;
    Duration longest{};
    for (ShareLedger& ledger : ledgers_) {
      if (ledger.phase() == ShareLedger::Phase::working) ledger.enter(ShareLedger::Phase::draining);
      longest = std::max(longest, drain_timeout(state_, ledger.spec()));
    }

    // A backlog may take any time, as long as a group's start offsets rise.
    const Duration bound = longest + catch_up_bound(state_.scenario);
    Time advanced_at = state_.now();
    const auto is_over = [&] {
      for (const ShareLedger& ledger : ledgers_)
        advanced_at = std::max(advanced_at, ledger.advanced_at());
      return have_ended() || state_.now() >= after(advanced_at, bound);
    };
    state_.run.wait_until(is_over, no_deadline);
    return have_ended() ? std::optional(deadline) : std::nullopt;
  }

  void promise(checkers::LogPromises& promises) const override {
    promises.forbids_exhaustion = forbids(state_.scenario, checkers::anomaly::share_exhausted);
    for (const ShareGroup& table : state_.spec.share_groups)
      promises.at_least_once_groups.push_back(table.name);
  }

  void add_metrics(RunResult& result) const override {
    for (checkers::Examined& set : checkers::examined_in(result.log.shares))
      result.examined.push_back(std::move(set));
    const checkers::ShareTotals& totals = result.log.shares;
    const auto add = [&](const std::string& id, const char* noun, std::uint64_t count) {
      if (count > 0) result.metrics.push_back({"share_records_" + id, noun, count});
    };
    add("accepted", "records accepted", totals.accepted);
    add("rejected", "rejected", totals.rejected);
    add("in_doubt", "acknowledged without a response", totals.in_doubt);
    add("exhausted", "out of attempts", totals.exhausted);
    add("delivered", "deliveries", totals.deliveries);
    add("dead", "dead letters", totals.dead_letters);
    add("dead_missing", "dead letters missing", totals.missing_dead_letters);
  }

  LivenessFailure missing_progress() const override {
    if (!watches_.have_verdicts()) return watches_.missing_progress();
    std::map<std::string, std::string> last_errors;
    for (const ShareLedger& ledger : ledgers_) {
      if (ledger.phase() == ShareLedger::Phase::draining)
        last_errors[ledger.spec().name] = ledger.last_error();
    }
    if (last_errors.empty()) return {};
    const auto& [group, error] = *last_errors.begin();
    return {"share-drain", "share group " + group + " had not drained; the last error was: " +
                               (error.empty() ? "none" : error)};
  }

  void check(OmissionList& omissions) override {
    excuse_little_use();
    for (const ShareGroup& table : omissions.stated().share_groups) {
      const auto ledger = std::ranges::find_if(
          ledgers_, [&](const ShareLedger& one) { return one.spec().name == table.name; });
      const bool was_off = ledger == ledgers_.end();
      omissions.add_if_idle("share group", table.name, was_off ? "" : ledger->last_error(),
                            was_off);
    }
  }

  std::vector<Minimum> minimums() const override {
    std::uint64_t accepted = 0;
    for (const auto& [name, member] : members_) accepted += member.life.accepted;
    return {{"records were accepted", accepted, state_.spec.checks.min_accepted}};
  }

 private:
  using Event = checkers::ShareMemberEvent::Kind;
  struct MemberNode {
    ShareLedger* ledger = nullptr;
    ShareMemberLife life;
    sim::NodeId node = sim::no_node;
  };

  // A group drains only after its watch has ended, because its members then take all topics. The
  // time of that wait is added to `deadline`.
  bool await_watches(Time& deadline) {
    if (watches_.have_verdicts()) return true;
    const Duration before = state_.groups.catching_up_time();
    const auto extended = [&] {
      return after(deadline, state_.groups.catching_up_time() - before);
    };
    state_.run.wait_until([&] { return watches_.have_verdicts() || state_.now() >= extended(); },
                          no_deadline);
    deadline = extended();
    return watches_.have_verdicts();
  }

  void add_member(ShareLedger& ledger, GroupRoster* roster, const std::string& name) {
    // A member sends no record. But the ids of later senders are in the records of saved seeds.
    clients_.new_sender();
    MemberNode& member =
        members_[name] = {.ledger = &ledger, .life = {.node = name, .roster = roster}};
    member.life.steps = clients_.add_inbox(name);
    member.node = clients_.add_member(name, [this, &member](Env& env) {
      run_share_member(env, state_, *member.ledger, member.life);
    });
  }

  // A few steps need not exercise each rule of a share group. report_idle_run() decides whether
  // they have tested anything, and the result says which rules had nothing to check.
  void excuse_little_use() {
    checkers::Verdict& verdict = state_.run.result.log;
    const auto is_stepped = [this](const ShareGroup& table) {
      return follows_steps(state_.scenario, table.name);
    };
    if (ledgers_.empty() || verdict.outcome != checkers::Verdict::Outcome::unknown ||
        !verdict.has_tested_too_little ||
        !std::ranges::all_of(state_.spec.share_groups, is_stepped))
      return;

    // The verdict joins the doubts of all checkers, and another's doubt must stand.
    RunResult& result = state_.run.result;
    if (checkers::check_shares(result.history, *result.guarantees.log).reason != verdict.reason)
      return;
    result.exemptions.push_back({"some rules of share groups", std::exchange(verdict.reason, {})});
    verdict.outcome = checkers::Verdict::Outcome::valid;
    verdict.has_tested_too_little = false;
  }

  void note_fault(const std::string& node, Event kind) {
    const auto member = members_.find(node);
    if (member != members_.end()) member->second.ledger->note_fault(member->second.life, kind);
  }

  bool have_ended() const {
    return std::ranges::none_of(members_,
                                [this](const auto& member) {
                                  return state_.world.is_running(member.second.node);
                                }) &&
           clients_.have_ended();
  }

  std::deque<ShareLedger> ledgers_;  // In the order of the scenario's tables.
  std::map<std::string, MemberNode> members_;
  sim::NodeId observer_ = sim::no_node;
  GroupWatches watches_{state_};
};

}  // namespace

std::unique_ptr<Workload> make_share_groups_workload(ScenarioClients& clients) {
  return std::make_unique<ShareGroupsWorkload>(clients);
}

}  // namespace faultline::harness
