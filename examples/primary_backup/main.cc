// This file is all that is needed to test the register. It creates a program with the commands run,
// shrink, why, report and hunt.
#include "cli/testing/main.h"

#include <cstring>

#include "harness/run/linearizable_history.h"
#include "register.h"
#include "runtime/sync.h"

using namespace faultline;
using namespace primary_backup;
using Kind = Message::Kind;

namespace primary_backup {
// The keys that a scenario has for this system.
static void describe(harness::Fields& fields, Settings& settings) {
  fields.add("local_reads", settings.local_reads);
}
}  // namespace primary_backup

namespace {

class RegisterDeployment : public harness::Deployment {
 public:
  explicit RegisterDeployment(harness::Run& run) : run_(run), history_(run, {.start = {0}}) {
    run.add_node("arbiter", run_arbiter);
    for (const int id : {0, 1}) {
      const Observer observer = [this, id](bool leads, const Message& view) {
        note_view(id, leads, view);
      };
      run.add_node(replica_host(id), [&run, id, observer](Env& env) {
        run_replica(env, id, run.scenario.spec.as<Settings>(), observer);
      });
    }
    for (const std::string& client : run.topology.clients)
      run.add_node(client, [this](Env& env) { run_client(env); });
  }

  void check() override { history_.check(); }
  harness::NodeNames resolve(std::string_view) const override {
    return {replica_host(view_.primary)};
  }
  std::vector<reports::Row> status() const override {
    return {{"view", replica_host(view_.primary) +
                         (view_.has_backup != 0 ? " leads with a backup" : " leads alone")}};
  }

 private:
  void run_client(Env& env) {
    using Operation = linearizability::RegisterInput;
    RandomStream random = env.random.stream("client");
    while (!run_.is_over() &&
           sleep_until(env.clock.now() + random.between(Duration(5ms), Duration(80ms)))) {
      const std::string host = replica_host(random.chance({1, 2}) ? 1 : 0);
      const bool writes = random.chance({1, 5});
      const Message request{.kind = writes ? Kind::write : Kind::read,
                            .value = writes ? ++last_value_ : 0};
      const std::size_t operation = history_.invoke(
          writes ? Operation{Operation::Kind::write, 0, request.value} : Operation());
      const Result<Message> response = call(env, host, request, 250ms);
      if (response)
        response->kind == Kind::ok ? history_.ok(operation, {response->value})
                                   : history_.fail(operation);
    }
  }

  void note_view(int id, bool leads, const Message& view) {
    if (!leads) return run_.events.add("primary.resigned", "stopped serving");
    const char* without_backup = id == view_.primary ? "went on alone" : "took over";
    const std::string what = view.has_backup != 0 ? "got a backup" : without_backup;
    run_.events.add(view.has_backup != 0 ? "backup.joined" : "primary.elected",
                    what + " in view " + std::to_string(view.view));
    if (view.view > view_.view) view_ = view;
  }

  harness::Run& run_;
  harness::LinearizableHistory<linearizability::Register> history_;
  Message view_;  // The newest view.
  std::int64_t last_value_ = 0;
};

class RegisterSystem : public harness::System, public harness::Reporting {
 public:
  RegisterSystem() : System({.bugs = {&stale_read}}) {}

  harness::Spec default_spec() const override { return harness::Spec(Settings()); }

  harness::Topology topology(const harness::Scenario&) const override {
    return {.servers = {"replica-0", "replica-1", "arbiter"},
            .clients = {"alice", "bob"},
            .roles = {{"primary"}}};
  }
  std::unique_ptr<harness::Deployment> deploy(harness::Run& run) const override {
    return std::make_unique<RegisterDeployment>(run);
  }
  reports::Decoder decoder() const override {
    return [](const sim::Flow&, Bytes pending) -> std::optional<reports::Decoded> {
      constexpr const char* names[] = {"Read",    "Write",      "Replicate", "Ping",
                                       "GetView", "ChangeView", "Ok",        "Refused"};
      Message message;
      if (pending.size() < sizeof message) return std::nullopt;
      std::memcpy(&message, pending.data(), sizeof message);
      const std::string value = message.value != 0 ? std::to_string(message.value) : "";
      const std::string view =
          message.view != 0 ? "view " + std::to_string(message.view) + " " : "";
      return {
          {sizeof message,
           {names[static_cast<int>(message.kind)], value.empty() ? view : value, view + value}}};
    };
  }
};

}  // namespace

int main(int argc, char** argv) { return harness::main(argc, argv, RegisterSystem()); }
