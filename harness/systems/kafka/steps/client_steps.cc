// The workload of the clients' steps. It posts each step to the inbox of its client, and ends the
// step if that client is down, dies or takes too long. The clients belong to their own workloads.
#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "harness/systems/kafka/clients/record_key.h"
#include "harness/systems/kafka/steps/consumer_steps.h"
#include "harness/systems/kafka/steps/producer_steps.h"
#include "harness/systems/kafka/steps/step_inbox.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class ClientStepsWorkload final : public Workload, private StepPerformer {
 public:
  explicit ClientStepsWorkload(ScenarioClients& clients) : Workload(clients) {
    const std::string name(step_reader_name);
    if (StepInbox* const inbox = clients.add_inbox(name))
      reader_ = clients.add_client(
          name, [this, inbox](Env& env) { run_step_reader(env, state_, *inbox); });
  }

  void start() override {
    if (reader_ != sim::no_node) state_.world.restart(reader_, Duration{});
  }

  StepPerformer* performer_of(const StepKind& kind) override {
    return kind.check == check_client_step ? this : nullptr;
  }

  void promise(checkers::LogPromises& promises) const override {
    if (!has_sent_keys_) return;
    promises.key_order = true;
    promises.unfenced_processes = state_.processes.unfenced();
  }

 private:
  void begin(const StepKind& /*kind*/, const Spec& arguments, End end) override {
    PostedStep& posted = posted_.emplace_back(arguments.as<ClientStep>(), std::move(end));
    const ClientStep& step = posted.step;
    const std::string node =
        step.client.empty() ? std::string(step_reader_name) : node_of(step.client);
    StepInbox& inbox = clients_.inbox(node);
    if (!step.member.empty()) posted.of_member = &clients_.inbox(node_of(step.member));
    if (step.key) posted.key_number = number_for(step.key->bytes);
    if (step.operation == ClientOperation::send) choose_values(posted, *inbox.life);
    sim::World& world = state_.world;
    // The seed may have sampled fewer partitions than the scenario allows.
    if (!step.topic.empty() && step.partition >= state_.topics[step.topic].partitions)
      return posted.fail("the topic has no such partition");
    if (!world.is_running(world.node_named(node))) return posted.fail(node + " is not running");

    inbox.post(posted);
    const Duration wait = step.operation == ClientOperation::poll ? step.wait : Duration{};
    world.schedule(after(world.now(), wait + step.timeout),
                   [&posted] { posted.cut_short("the step has timed out"); });
  }

  std::string node_of(const std::string& client) const {
    return find_step_client(state_.scenario, client).value().node;
  }

  std::int64_t number_for(const std::string& key) {
    has_sent_keys_ = true;
    if (const std::optional<std::int64_t> number = number_of_key(key)) return *number;
    return text_keys_.try_emplace(key, numbered_keys + std::ssize(text_keys_)).first->second;
  }

  sim::NodeId reader_ = sim::no_node;
  std::deque<PostedStep> posted_;
  std::map<std::string, std::int64_t> text_keys_;
  bool has_sent_keys_ = false;
};

}  // namespace

std::unique_ptr<Workload> make_client_steps_workload(ScenarioClients& clients) {
  return std::make_unique<ClientStepsWorkload>(clients);
}

}  // namespace faultline::harness
