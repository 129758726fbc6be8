// The shortest way for a system of your own to offer steps: each is a function that runs in the
// process of a client.
//
//   struct Put {
//     std::int64_t value = 0;
//     friend void describe(Fields& fields, Put& put) { fields.add("value", put.value, required); }
//   };
//   constexpr CallKind<Put> put("put", "Enqueues `value`.");
//
//   std::vector<const StepKind*> step_kinds() const override { return {&put}; }  // In the System.
//   on(put, [](Env& env, const Put& keys) -> StepOutcome { ... });  // In its CallDeployment.
//
// Each such step also takes `client`, which defaults to the first one, and `timeout`.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "harness/run/run.h"
#include "harness/steps/step_values.h"
#include "runtime/sync.h"

namespace faultline::harness {

struct NoKeys {
  friend void describe(Fields& /*fields*/, NoKeys& /*keys*/) {}
};

/// The arguments of a CallKind.
struct CallKeys {
  Spec own;
  std::string client{};
  Duration timeout = 5s;
};
void describe(Fields& fields, CallKeys& keys);
void check_call(const Scenario& scenario, const Spec& arguments, const std::string& path,
                Problems& problems);

/// `Keys` has a describe() overload.
template <class Keys = NoKeys>
struct CallKind : StepKind {
  constexpr CallKind(std::string_view its_name, std::string_view its_meaning)
      : StepKind{its_name, its_meaning, [] { return Spec(CallKeys{Spec(Keys())}); }, check_call} {}
};

/// Adds a node for each client of the topology. The deployment that derives from it adds the
/// servers, and calls on() for each kind.
class CallDeployment : public Deployment, private StepPerformer {
 public:
  explicit CallDeployment(Run& run);

  /// Lets the servers start: until they are idle, or for a second. Override it if they need longer.
  bool set_up() override;
  StepPerformer* step_performer() override { return this; }

 protected:
  /// `function(env, keys)` may suspend, and returns the StepOutcome. At the timeout its fiber is
  /// cancelled. The step is then `unknown`, as it is if the client dies.
  template <class Keys, class Function>
  void on(const CallKind<Keys>& kind, Function function) {
    functions_[kind.name] = [function = std::move(function)](Env& env, const Spec& keys) {
      return StepOutcome(function(env, keys.as<Keys>()));
    };
  }
  /// Lets the first client perform a step, and runs the world until its end. It is meant for the
  /// final reads of settle().
  template <class Keys>
  StepOutcome call(const CallKind<Keys>& kind, Keys keys = {}) {
    return call_now(kind, {Spec(std::move(keys))});
  }

 private:
  struct PendingCall {
    std::string_view kind;
    Spec keys;
    End end;                     // It is null once the call has ended.
    TaskGroup* fiber = nullptr;  // It is set while the function runs.
  };
  struct CallingClient {
    std::deque<PendingCall*> waiting;
    Condition has_work;
  };

  void begin(const StepKind& kind, const Spec& arguments, End end) override;
  StepOutcome call_now(const StepKind& kind, CallKeys keys);
  void serve_calls(Env& env, CallingClient& client);
  static void end_call(PendingCall& call, StepOutcome outcome);

  Run& run_of_calls_;
  std::map<std::string_view, std::function<StepOutcome(Env&, const Spec&)>> functions_;
  std::map<std::string, CallingClient> clients_;
  std::deque<PendingCall> calls_;
};

}  // namespace faultline::harness
