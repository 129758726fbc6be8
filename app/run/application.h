// Application is one application in one run: its processes, its input and its output. It writes
// what happens into its trace, and leaves all decisions to check/.
#pragma once

#include "app/check/pending.h"
#include "app/check/progress.h"
#include "app/run/input_faults.h"
#include "app/run/output_reader.h"
#include "app/run/turn_driver.h"

namespace faultline::harness {

class Application;

/// How an application reaches the others of its run.
struct ApplicationHooks {
  /// Returns whether the output of this application is complete (check/difference.h).
  std::function<bool()> has_all_output;
  /// Returns true if some program cannot be run, so the run has no verdict.
  std::function<bool()> has_failed;
  std::function<bool()> has_recovered;  // See TurnHooks.
  /// Returns when the input may begin. Suspends.
  std::function<Result<>(Env& env)> await_begin;
  /// Offers a record to all applications. `fed` is the application that the harness was feeding, or
  /// nullptr if the record is an application's output.
  std::function<void(const std::string& channel, const FedRecord& record, const Application* fed)>
      offer;
};

class Application {
 public:
  /// Adds the nodes. Requires: the arguments outlive the world's run.
  Application(ApplicationContext& context, std::span<const std::unique_ptr<MessageBroker>> brokers,
              const Expectation& expectation, std::vector<InputRecord> input,
              ApplicationHooks hooks);
  Application(const Application&) = delete;
  Application& operator=(const Application&) = delete;

  AppTrace& trace() { return trace_; }
  const AppTrace& trace() const { return trace_; }
  const Expectation& expectation() const { return expectation_; }
  Instances& instances() { return instances_; }
  const Instances& instances() const { return instances_; }

  // The phases, in order. All except heal() may advance the simulation.
  void prepare();
  /// Requires: the program has `input_turns`.
  void take_turns() { turns_.drive(); }
  void heal();
  /// Returns when all its input is sent, or when the program has stalled.
  void await_input();
  void settle();
  /// `advanced` has the columns whose sequences were advanced before the input.
  void prepare_removal(const std::set<SequenceColumn>& advanced);
  void read_to_end();

  /// Must be called ten times a second. `can_serve` says whether the brokers and the servers could
  /// serve the program.
  void tick(bool can_serve);
  /// Returns false if `node` is not an instance of this application.
  bool on_fault(const FaultSpec& fault, const std::string& node);
  Result<> await_reader(Env& env) const;
  /// Adds `record` to the input if this application receives it. See ApplicationHooks::offer.
  void take_input(const std::string& channel, FedRecord record, const Application* fed);

  /// Returns whether only the passing of time can bring the run closer to its end.
  bool waits_for_time() const;
  /// Returns the part of `step` by which no request, session or transaction can expire now.
  Duration safe_part_of(Duration step) const;
  /// Returns for how long its timers may rest from now on. See timer_rest().
  Duration longest_rest(Time moved) const;

 private:
  Time now() const { return context_.run.world.now(); }
  void feed(Env& env);
  void note_published(const InputRecord& input, const std::string& value);
  bool is_over();
  void update_trace();
  bool is_acknowledged(const FedRecord& record) const;

  ApplicationContext& context_;
  const Expectation& expectation_;
  const Program& program_;
  const std::vector<InputRecord> input_;

  const ApplicationHooks hooks_;

  AppTrace trace_;
  const std::vector<std::unique_ptr<BrokerClient>> brokers_;
  Instances instances_;
  const sim::NodeId feeder_;
  OutputReader output_;
  std::vector<std::unique_ptr<Input>> requests_;
  std::vector<Input*> inputs_;  // The brokers, and then the requests.
  ProgressMonitor progress_;
  InputFaults input_faults_{context_.run.scenario, trace_, context_.interception.disturbance};
  TurnDriver turns_{
      context_, expectation_,
      trace_,   instances_,
      output_,  {[this] { update_trace(); }, hooks_.has_failed, hooks_.has_recovered}};

  bool is_input_prepared_ = false;  // All input that must precede the program's start is written.
  bool is_fed_ = false;
  bool was_read_at_removal_ = false;
};

}  // namespace faultline::harness
