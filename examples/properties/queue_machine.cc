// A queue of your own, which offers its operations as steps, and a machine for it. The recorded
// history is the model: each acknowledged message comes out at least once.
//
//   queue_machine                       passes
//   queue_machine ack-before-sync       finds the planted bug
//   queue_machine why out/report.html   and so on, with all commands of the harness
#include <iostream>

#include "cli/testing/main.h"
#include "harness/property/state_machine.h"
#include "harness/steps/client_calls.h"

using namespace faultline;
using namespace faultline::harness;

// --- the queue: a message is one byte, and the request 0 takes the next one ---

constexpr Bug ack_before_sync{"ack-before-sync", "a message is acknowledged before it is synced",
                              "a message is synced first"};

Result<> serve(Env& env) {
  const auto file = TRY(env.disk.open("messages", OpenMode::create, no_deadline));
  TRY(env.disk.sync_dir("", no_deadline));
  const auto stored = TRY(read_whole(env.disk, "messages", 1 << 20, no_deadline));
  std::vector<std::uint8_t> messages(stored.data(), stored.data() + stored.size());
  const auto listener = TRY(env.network.listen({"0.0.0.0", 7000}));
  for (std::size_t next = 0;;) {  // After a restart, all messages are delivered again.
    const auto stream = TRY(listener->accept(no_deadline));
    std::uint8_t byte[1];
    if (!read_exactly(*stream, byte, env.clock.now() + 1s)) continue;
    if (byte[0] != 0) {
      const Slice message[] = {Slice::copy_of(byte)};
      TRY(file->write_at(messages.size(), message, no_deadline));
      if (!bug(ack_before_sync)) TRY(file->sync(no_deadline));
      messages.push_back(byte[0]);
    } else if (next < messages.size()) {
      byte[0] = messages[next++];
    }
    (void)write_all(*stream, byte, no_deadline);
  }
}

Result<std::int64_t> ask(Env& env, std::int64_t request) {
  const auto stream = TRY(env.network.connect({"queue", 7000}, no_deadline));
  std::uint8_t byte[] = {static_cast<std::uint8_t>(request)};
  TRY(write_all(*stream, byte, no_deadline));
  TRY(read_exactly(*stream, byte, no_deadline));
  return std::int64_t{byte[0]};
}

// --- its steps ---

struct Put {
  std::int64_t message = 1;
  friend void describe(Fields& fields, Put& put) {
    fields.add("message", put.message, {.min = 1, .max = 255});
  }
};
constexpr CallKind<Put> put("put", "Enqueues `message`.");
constexpr CallKind<> take("take", "Returns the next `message`, unless the queue is empty.");

class QueueDeployment final : public CallDeployment {
 public:
  explicit QueueDeployment(Run& run) : CallDeployment(run), run_(run), history_(run) {
    run.add_node("queue", [](Env& env) { (void)serve(env); });
    on(put, [this](Env& env, const Put& keys) -> StepOutcome {
      const std::size_t operation = history_.enqueue(keys.message);
      if (!ask(env, keys.message)) return {.kind = StepOutcome::Kind::unknown};
      history_.ok(operation);
      return {};
    });
    on(take, [this](Env& env, NoKeys) -> StepOutcome {
      const std::size_t operation = history_.dequeue();
      const Result<std::int64_t> message = ask(env, 0);
      if (!message) return {.kind = StepOutcome::Kind::unknown};
      history_.ok(operation, {&*message, *message == 0 ? 0u : 1u});
      return {.value = *message == 0 ? Node() : table_of({{"message", *message}})};
    });
  }

  // The last restart delivers what a `take` with an unknown outcome has taken.
  void settle() override {
    const sim::NodeId queue = run_.world.node_named("queue");
    run_.world.run_for(1s);
    run_.world.kill(queue);
    run_.world.restart(queue, 0s);
    run_.world.run_for(1s);
    while (call(take).value != Node()) {
    }
  }
  void check() override { history_.check(); }

 private:
  Run& run_;
  TotalQueueHistory history_;
};

struct QueueSystem final : System {
  QueueSystem() : System({.bugs = {&ack_before_sync}}) {}
  Topology topology(const Scenario&) const override { return {{"queue"}, {"alice"}}; }
  std::vector<const StepKind*> step_kinds() const override { return {&put, &take}; }
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    return std::make_unique<QueueDeployment>(run);
  }
};

// --- the machine ---

void queue_machine(Driver& driver) {
  const auto any_put = property::with_key(step("put"), "message", rc::gen::inRange(1, 256));
  // Without `restart_after` and the wait, most operations would find the only server down.
  const ScenarioStep crash = step("power_loss", {{"restart_after", "10ms"}});
  for (const ScenarioStep& next : *property::steps_of({any_put, step("take"), crash})) {
    driver.perform(next);
    if (next == crash) driver.perform(step("wait", {{"for", "100ms"}}));
  }
}

int main(int argc, char** argv) {
  const QueueSystem system;
  if (argc > 1 && argv[1] != ack_before_sync.name) return harness::main(argc, argv, system);
  const auto result = property::check_machine(system, "", queue_machine,
                                              {.bugs = {argv + 1, argv + argc}, .out = "out"});
  std::cout << result << '\n';
  return result ? 0 : 1;
}
