#include "harness/programs/application/application.h"

#include <algorithm>
#include "harness/programs/application/kafka/topic_clients.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/application/records/feeder.h"
#include "harness/programs/application/records/requests.h"
#include "harness/programs/application/records/rows.h"
#include "harness/programs/application/system.h"

namespace faultline::harness {
namespace {

constexpr Duration input_preparation_time = 150s;
constexpr Duration longest_transaction = 61min;  // The value exceeds transaction.max.timeout.ms.

/// Returns whether the fault's trigger occurs only after the first part of the input. An example is
/// the request that sends one large batch.
bool needs_later_input(const FaultSpec& fault, const Observation& baseline) {
  return std::ranges::any_of(baseline.moments, [&](const auto& moment) {
    return moment.first.first == fault.when &&
           moment.second.front().at >= baseline.first_part_ended.value_or(no_deadline);
  });
}

}  // namespace

Application::Application(ApplicationContext& context, const Program& program,
                         std::vector<InputRecord> input, Observation& seen,
                         const Observation* baseline)
    : context_(context),
      run_(context.run),
      program_(program),
      input_(std::move(input)),
      has_input_(has_input(run_.scenario, program)),
      is_first_(context.all.empty()),
      seen_(seen),
      baseline_(baseline),
      limits_(wait_limits_for(baseline, program.real_time)),
      progress_(seen, baseline) {
  limits_.stall = std::max(limits_.stall, run_.scenario.liveness_bound);
  if (baseline != nullptr) {
    seen.timing = baseline->timing;
    seen.timing.waits_for_faults = std::ranges::none_of(
        run_.scenario.faults,
        [&](const FaultSpec& fault) { return needs_later_input(fault, *baseline); });
  }

  for (const InputRecord& one : input_) {
    const bool is_always_refused =
        baseline != nullptr && baseline->refused_requests.contains(one.number);
    if (!is_topic(one.record.topic) && !is_always_refused) context.unconfirmed.insert(one.number);
  }
  for (const std::string& output : outputs_of(program)) {
    if (output != standard_output) (is_topic(output) ? topics_ : row_outputs_).push_back(output);
  }

  for (const std::string& name : program.nodes()) add_instance(name);
  const std::string suffix = is_first_ ? "" : "." + program.name;
  feeder_ = run_.add_node("input" + suffix, [this](Env& env) { feed(env); });
  if (!topics_.empty())
    topic_reader_ = run_.add_node("output" + suffix, [this](Env& env) { read_topics(env); });
  if (!row_outputs_.empty())
    row_reader_ = run_.add_node("query" + suffix,
                                [this](Env& env) { have_rows_changed_ = read_all_rows(env); });
}

/// Records an error as this application's failure. Cancellation is ignored.
void Application::check(const Result<>& done) {
  if (!done && done.error() != Errc::cancelled) seen_.failure = done.error();
}

std::optional<Error> Application::failure() const {
  for (const ProgramNode& node : instances_) {
    if (!node.error()) continue;

    Error error = *node.error();
    if (error == Errc::unsupported || error == Errc::timed_out)
      error.detail += ". Pass --real-time to run it without the simulator";
    return error;
  }
  return seen_.failure;
}

// --- the instances ---

void Application::add_instance(const std::string& name) {
  using sim::process::Machine;
  const Result<sim::process::MachineOptions> options =
      context_.dependencies.machine_for(program_, name);
  if (!options) {
    run_.add_node(name, [](Env&) {});
    return check(options.error());
  }

  const auto take_line = [this](const ProgramNode& node, sim::process::Output output,
                                std::string_view line) {
    // Python's Antithesis SDK and the JVM print notices about our variables.
    const bool is_notice = line.find(assertions_file) != std::string_view::npos ||
                           line.starts_with("Picked up JAVA_TOOL_OPTIONS");
    if (!is_notice) on_line(node, output, line);
    return is_notice;
  };
  const ProgramHooks hooks{
      .make_machine = program_.real_time ? Machine::in_real_time : Machine::supervised,
      .around_process = [this, name](Env& env,
                                     const auto& run) { return run_process(env, name, run); },
      .take_line = take_line,
      .has_work_left = [this] { return has_work_left(); },
      .starts = &seen_.starts,
      .secrets = secrets_of(run_.scenario),
      .subjects = {about_program()}};

  Machine* machine = instances_.emplace_back(run_, program_, *options, hooks).machine();
  if (machine != nullptr && program_.real_time)
    run_.world.add_node("pace", {"pace"}, [machine](Env& env) { machine->keep_pace(env); });
}

Result<sim::process::Exit> Application::run_process(Env& env, const std::string& node,
                                                    const ProgramHooks::RunProcess& run) {
  // Collect the previous process's assertions now, because Go's SDK empties their file at startup.
  take_assertions(*std::ranges::find(instances_, node, &ProgramNode::name));

  Interceptor interceptor(env, run_, seen_, context_.network.last_reached);
  RequestProxy brokers(interceptor, context_.network.lasting_faults);
  Gateway gateway(env, program_.tls ? context_.dependencies.certificates() : nullptr);
  const auto network = std::make_shared<ApplicationNetwork>(interceptor, brokers, gateway,
                                                            context_.dependencies, program_);
  networks_[node] = network;

  Env intercepted = with_network(env, *network);
  return run(intercepted);
}

void Application::on_line(const ProgramNode& node, sim::process::Output output,
                          std::string_view line) {
  if (seen_.written.size() + seen_.confirmed.size() >= output_records_max)
    return check(too_much_output());

  if (std::optional<std::string> id = seen_.identity.confirmed_by(line))
    seen_.confirmed.emplace(networks_.at(node.name()).lock()->interceptor().start, *std::move(id));
  if (output == sim::process::Output::standard &&
      std::ranges::count(program_.writes, standard_output) > 0)
    seen_.add_written({/*output=*/"", /*key=*/"", std::string(line), now()});
}

void Application::take_assertions(const ProgramNode& node) {
  const std::string lines = node.machine()->take_file(assertions_file, assertions_bytes_max);
  if (lines.size() == assertions_bytes_max)
    check(Error(Errc::too_large, "the program writes more than 4 MiB of assertions"));
  read_assertions(seen_.identity.secrets().masked(lines), seen_.assertions);
}

bool Application::on_fault(const FaultSpec& fault, const std::string& node) {
  const auto instance = std::ranges::find(instances_, node, &ProgramNode::name);
  if (instance == instances_.end()) return false;

  if (fault.kind == FaultKind::wipe) {
    take_assertions(*instance);
    check(instance->machine()->erase_files());
  } else if (fault.kind == FaultKind::unresolved_names) {
    hide_names(*instance, fault.lasts->low);
  } else if (fault.kind == FaultKind::stop) {
    instance->stop(fault.restart_after->low);
  } else if (const std::shared_ptr<ApplicationNetwork> network = networks_[node].lock()) {
    network->inject(fault);
  }
  return true;
}

/// Makes host name resolution fail on `node` for at least `length`.
void Application::hide_names(const ProgramNode& node, Duration length) {
  Time& until = names_hidden_until_[node.name()];
  until = std::max(until, after(now(), length));
  check(node.machine()->set_resolvable(false));

  run_.world.schedule(until, [this, &node, &until] {
    if (until == now()) check(node.machine()->set_resolvable(true));
  });
}

bool Application::delays_message() const {
  return std::ranges::any_of(networks_, [](const auto& entry) {
    const std::shared_ptr<ApplicationNetwork> network = entry.second.lock();
    return network != nullptr && network->interceptor().delays_message();
  });
}

bool Application::is_fault_under_way() const {
  return delays_message() || std::ranges::any_of(instances_, &ProgramNode::is_stopping);
}

// --- input and output ---

void Application::feed(Env& env) {
  RequestSender sender(env, run_, context_.dependencies, instances_, seen_);
  FeederHooks hooks;
  hooks.send_request = [&](const InputRecord& input) -> Result<> {
    const bool may_be_refused =
        baseline_ == nullptr || baseline_->refused_requests.contains(input.number);
    if (TRY(sender.send(input, may_be_refused, &input == &input_.back())))
      context_.unconfirmed.erase(input.number);
    return {};
  };
  hooks.on_written = [this](const std::string& channel, const FedRecord& record) {
    for (Application& other : context_.all) other.take_input(channel, record, this);
  };
  for (const Application& other : context_.all)
    hooks.readers.emplace_back(&other.program_, &other.seen_);

  const Result<> fed = feed_input(env, run_, program_, input_, seen_, hooks);
  check(fed);
  is_fed_ = fed.has_value();
  if (is_fed_ && (is_first_ || !has_input_)) seen_.input_ended = now();
}

/// Adds `record` to this application's input if the application receives it. `fed` is the
/// application that the harness was feeding, or nullptr if the record is an application's output.
void Application::take_input(const std::string& channel, FedRecord record, const Application* fed) {
  const bool is_relayed = fed != nullptr && has_input_ && program_.reads.empty();
  const bool is_read =
      record.partition.empty() ? fed == this : std::ranges::count(program_.reads, channel) > 0;
  if (fed != nullptr && input_.empty()) seen_.first_part_ended = fed->seen_.first_part_ended;
  if (!is_read && !is_relayed) return;

  if (is_relayed) record.partition.clear();
  if (!record.partition.empty()) seen_.input_ends[record.partition] = record.offset + 1;
  seen_.input.push_back(std::move(record));
}

void Application::read_topics(Env& env) {
  const auto on_record = [this](const client::ConsumerRecord& record) {
    const std::string value(client::text_of(record.value));
    seen_.add_written(
        {record.partition.topic, std::string(client::text_of(record.key)), value, now()});
    if (context_.all.size() == 1) return;

    const FedRecord input{to_string(record.partition), record.offset, value, now(),
                          seen_.identity.input_ids().distinct_in(value)};
    for (Application& other : context_.all)
      other.take_input(record.partition.topic, input, nullptr);
  };
  read_output(env, run_, topics_, seen_, on_record, output_complete_at_);
}

bool Application::read_all_rows(Env& env) {
  const Time previous_read = std::exchange(rows_read_at_, now());
  bool has_changed = false;
  seen_.unreadable_output.reset();

  for (const std::string& output : row_outputs_) {
    Result<std::vector<WrittenRecord>> rows =
        read_rows(env, run_, context_.dependencies, instances_.front(), output);
    if (!rows) seen_.unreadable_output = rows.error();
    if (!rows) continue;

    const bool has_keys =
        program_.guarantee == checkers::Guarantee::last_value &&
        context_.dependencies.mock_server_named(IoChannel(output).prefix) == nullptr;
    if (has_keys && baseline_ != nullptr) adopt_serial_numbers(*rows, baseline_->written, output);
    const std::optional<std::string> repeated =
        has_keys ? join_rows_of_one_key(*rows) : std::nullopt;
    if (repeated && context_.is_baseline) {
      seen_.unreadable_output = Error(
          Errc::invalid_argument, "with last-value the first column is the key, but '" + output +
                                      "' has several rows for " + quoted_bytes(*repeated) +
                                      ". Join the parts of the key into one column");
    }

    estimate_times(*rows, seen_, previous_read);
    if (seen_.replace_written(output, *std::move(rows))) has_changed = true;
  }
  return has_changed;
}

bool Application::read_rows_once() {
  if (row_outputs_.empty() || context_.has_failed()) return false;

  have_rows_changed_.reset();
  run_.world.restart(row_reader_, Duration{});
  run_.wait_until([this] { return have_rows_changed_ && !run_.world.is_running(row_reader_); },
                  no_deadline);
  return *have_rows_changed_;
}

// --- the phases ---

void Application::prepare() {
  // Record the rows that exist before the program starts, so that they are not mistaken for its
  // output.
  if (baseline_ == nullptr) {
    read_rows_once();
    seen_.written_before = std::exchange(seen_.written, {});
    seen_.identify_anew(seen_.identity);
  }

  run_.world.restart(feeder_, Duration{});
  run_.wait_until([this] { return seen_.is_input_prepared || context_.has_failed(); },
                  after(now(), input_preparation_time));
  if (!topics_.empty()) run_.world.restart(topic_reader_, Duration{});
}

void Application::tick(bool can_serve) {
  for (const Nemesis::InForce& fault : run_.faults_in_force()) {
    if (fault.kind == FaultKind::partition || fault.kind == FaultKind::no_leader)
      seen_.was_cut_off = true;
  }
  for (const ProgramStart& start : seen_.starts) {
    if (!can_serve && start.terminated && !start.ended)
      seen_.disrupted_stops.insert(*start.terminated);
  }
  progress_.tick(now(), can_serve && std::ranges::none_of(instances_, &ProgramNode::is_kept_down),
                 has_work());
}

void Application::heal() {
  healed_at_ = now();
  for (const ProgramNode& node : instances_) {
    if (const std::shared_ptr<ApplicationNetwork> network = networks_[node.name()].lock())
      network->interceptor().cancel_waiting_faults();
    if (std::exchange(names_hidden_until_[node.name()], Time{}) >= now())
      check(node.machine()->set_resolvable(true));
  }
}

void Application::settle() {
  completion_ = is_lasting_producer() ? watch_lasting_producer() : await_completion();
  settled_at_ = now();
  last_progress_ = progress_.last_progress();

  seen_.has_finished = has_finished();
  seen_.has_committed_input = progress_.has_committed_input();
  seen_.has_fetched_input = progress_.has_fetched_input();
  has_consumed_input_ = progress_.has_consumed_input();

  const bool is_active = now() - last_activity() < limits_.send / 2 && !has_finished();
  seen_.was_cut_short =
      is_active && progress_.standstill(now()) >= limits_.stall && !is_lasting_producer();
}

// The rows are read before the instances are removed, because an output command may query the
// program itself.
void Application::remove() {
  read_rows_once();
  if (seen_.unreadable_output && !context_.is_baseline) check(*seen_.unreadable_output);

  was_read_at_removal_ = is_output_read();
  for (ProgramNode& node : instances_) {
    node.remove();
    take_assertions(node);
    seen_.missing_addresses.merge(node.notes().unknown_hosts);
  }
  seen_.is_removed = true;
}

// Waits until the output topics have been read to their ends, so that the check sees every record
// that the program has confirmed.
void Application::read_to_end() {
  if (context_.has_failed() || topics_.empty()) return;
  if (was_read_at_removal_ && (has_finished() || has_input_)) return;

  const auto is_read = [this, removed_at = now()] {
    context_.health.note_leaders();
    return output_complete_at_ > std::max(removed_at + 1s, context_.health.leaders_unsure_until());
  };
  if (!run_.wait_until(is_read, after(now(), longest_transaction)))
    check(Error(Errc::timed_out, "the output could not be read to its end"));
}

ProgramEvidence Application::evidence() const {
  return {.program = program_,
          .seen = seen_,
          .baseline = *baseline_,
          .limits = limits_,
          .has_stalled = completion_ == Completion::stalled,
          .has_consumed_input = has_consumed_input_,
          .last_progress = last_progress_,
          .healed_at = healed_at_,
          .settled_at = settled_at_};
}

}  // namespace faultline::harness
