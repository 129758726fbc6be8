#include "app/run/application.h"

#include <algorithm>
#include "app/check/coalescing.h"
#include "app/io/requests.h"
#include "app/model/applications.h"
#include "app/run/feeder.h"

namespace faultline::harness {
namespace {

constexpr Duration input_preparation_time = 150s;
constexpr Duration pending_interval = 250ms;

std::vector<std::unique_ptr<BrokerClient>> clients_of(
    std::span<const std::unique_ptr<MessageBroker>> brokers, const Program& program,
    InputView trace) {
  std::vector<std::unique_ptr<BrokerClient>> clients;
  for (const std::unique_ptr<MessageBroker>& broker : brokers)
    clients.push_back(broker->client(program, trace));
  return clients;
}

}  // namespace

Application::Application(ApplicationContext& context,
                         std::span<const std::unique_ptr<MessageBroker>> brokers,
                         const Expectation& expectation, std::vector<InputRecord> input,
                         ApplicationHooks hooks)
    : context_(context),
      expectation_(expectation),
      program_(expectation.program),
      input_(std::move(input)),

      hooks_(std::move(hooks)),
      trace_(expectation.identity),
      brokers_(clients_of(brokers, program_, trace_)),
      instances_(context, expectation, trace_, brokers_,
                 [this] {
                   update_trace();
                   return has_work_left(trace_, expectation_, now());
                 }),
      feeder_(context.run.add_node(helper_node(context.run.scenario, "input", program_),
                                   [this](Env& env) { feed(env); })),
      output_(context, program_, trace_, brokers_, instances_,
              helper_node(context.run.scenario, "", program_),
              [this](WrittenRecord record, Receipt receipt) {
                const FedRecord as_input{std::move(receipt), record.value, record.at,
                                         trace_.identity.input_ids().distinct_in(record.value)};
                hooks_.offer(record.output, as_input, nullptr);
                trace_.add_written(std::move(record));
              }),
      progress_(trace_, expectation) {
  trace_.system = context.system;
  trace_.traffic.is_counted = expectation.is_baseline();
  // A fault may wait for a request that only the later input causes, such as one large batch.
  trace_.timing = expectation.timing;
  trace_.timing.waits_for_faults = program_.input_waits.value_or(std::ranges::none_of(
      context.run.scenario.faults,
      [&](const FaultSpec& fault) { return expectation.late_probes.contains(fault.when); }));
  trace_.skipped.step_max = expectation.skip_step_max;
  trace_.writing_queries = expectation.writing_queries;
  trace_.detects_writes =
      expectation.knowledge == Expectation::Knowledge::nothing && trace_.writing_queries.empty();

  const RequestTarget target{context.run,        context.dependencies,
                             instances_.nodes(), trace_,
                             expectation,        input_.empty() ? 0 : input_.back().number};
  requests_.push_back(http_input(target));
  requests_.push_back(command_input(target));
  for (const std::unique_ptr<BrokerClient>& broker : brokers_) inputs_.push_back(broker.get());
  for (const std::unique_ptr<Input>& of_requests : requests_) inputs_.push_back(of_requests.get());

  for (const InputRecord& one : input_) {
    const auto carries = [&](const auto& broker) { return broker->carries(one.channel); };
    if (std::ranges::none_of(brokers_, carries)) trace_.requests.unconfirmed.insert(one.number);
  }
}

// --- the input ---

Result<> Application::await_reader(Env& env) const {
  for (const Input* input : inputs_) TRY(input->await_reader(env));
  return {};
}

void Application::feed(Env& env) {
  FeederHooks hooks{
      .on_prepared = [this] { is_input_prepared_ = true; },
      .await_begin = [&] { return input_.empty() ? Result<>() : hooks_.await_begin(env); },
      .alter =
          [this](std::vector<InputRecord>& records, bool is_burst, InputWriter& writer) {
            context_.on_own_request();
            return input_faults_.apply(records, is_burst, writer);
          },
      .on_fed =
          [this](const InputRecord& input, Receipt receipt) {
            input_faults_.on_fed(input, receipt);
            FedRecord fed{std::move(receipt),
                          std::string(client::text_of(input.record.value)),
                          now(),
                          {input.number}};
            if (input.is_damaged) fed.inputs.clear();
            if (!fed.is_request() && !input.is_damaged) note_published(input, fed.value);
            if (fed.is_request()) fed.value += input.text;
            hooks_.offer(input.record.topic, fed, this);
          }};
  if (program_.input_turns) hooks.next_step = [this] { return turns_.next_step(); };

  const Result<> fed = feed_input(env, context_.run, program_, input_, inputs_, trace_, hooks);
  if (!fed && fed.error() != Errc::cancelled) trace_.failure = fed.error();
  is_fed_ = fed.has_value();
  // The input of an application that is downstream ends when those before it are done.
  const bool has_own_input = expectation_.upstream.size() == 1 &&
                             !has_clients(context_.run.scenario) &&
                             fed_channels(context_.run.scenario, program_) == program_.reads;
  if (is_fed_ && (has_own_input || !expectation_.has_input)) trace_.input_ended = now();
}

// The harness is the client here, and repeats a record until its broker has confirmed it.
void Application::note_published(const InputRecord& input, const std::string& value) {
  const InputIds& ids = trace_.identity.input_ids();
  if (!trace_.system->has_checks) return;
  trace_.system->requests.push_back({.client = client_node,
                                     .text = input.channel.item,
                                     .body = value,
                                     .id = ids.has_id(input.number) ? ids.id_of(input.number) : "",
                                     .sent = now(),
                                     .outcome = ClientRequest::Outcome::confirmed,
                                     .ended = now()});
}

void Application::take_input(const std::string& channel, FedRecord record, const Application* fed) {
  const bool is_relayed = fed != nullptr && expectation_.has_input && program_.reads.empty();
  const bool is_read = record.is_request() ? fed == this : has_item(program_.reads, channel);
  if (fed != nullptr && input_.empty()) trace_.first_part_ended = fed->trace_.first_part_ended;
  if (!is_read && !is_relayed) return;

  if (is_relayed) record.receipt = {};
  record.channel = channel;
  trace_.input.push_back(std::move(record));
}

// --- the state of the run ---

/// Copies into the trace what the other parts know. After the end it would show the removal.
void Application::update_trace() {
  if (trace_.ended != Time{}) return;

  InputProgress sum;
  for (Input* input : inputs_) {
    const InputProgress one = input->progress();
    sum = {sum.queued + one.queued, sum.delivered + one.delivered,
           sum.acknowledged + one.acknowledged, std::max(sum.longest_backlog, one.longest_backlog)};
  }
  if (std::exchange(trace_.progress, sum).acknowledged < sum.acknowledged) {
    for (FedRecord& record : trace_.input) {
      if (!record.first_acknowledged && is_acknowledged(record)) record.first_acknowledged = now();
    }
  }
  for (const FedRecord& record : trace_.input) {
    if (record.is_truncated)
      context_.interception.disturbance.truncated.insert(record.inputs.begin(),
                                                         record.inputs.end());
  }
  trace_.disturbance = context_.interception.disturbance;
  trace_.has_finished = instances_.have_finished();
  trace_.client.awaits_redelivery = false;
  for (const std::unique_ptr<BrokerClient>& broker : brokers_) broker->sum_up(false);
  output_.note_stream_ends();
}

bool Application::is_acknowledged(const FedRecord& record) const {
  return record.is_truncated || std::ranges::any_of(inputs_, [&](const Input* input) {
           return input->is_acknowledged(record.receipt);
         });
}

bool Application::on_fault(const FaultSpec& fault, const std::string& node) {
  if (!changes_input(fault.kind)) return instances_.on_fault(fault, node);
  const bool is_own = std::ranges::count(instances_.nodes(), node, &ProgramNode::name) > 0;
  if (is_own) input_faults_.inject(fault);
  return is_own;
}

void Application::tick(bool can_serve) {
  if (trace_.ended != Time{}) return;

  for (const ProgramStart& start : trace_.starts) {
    if (!can_serve && start.terminated && !start.ended)
      trace_.disrupted_stops.insert(*start.terminated);
  }

  update_trace();
  progress_.tick(now(), can_serve && !instances_.is_any_kept_down(),
                 trace_.input_ended && hooks_.has_all_output());
}

bool Application::waits_for_time() const {
  if (!trace_.input_ended || trace_.ended != Time{}) return false;
  const std::optional<Pending> left = pending(trace_, expectation_, hooks_.has_all_output(), now());
  return left && now() < left->until && left->reason != Pending::Reason::output_unread;
}

Duration Application::safe_part_of(Duration step) const {
  if (instances_.has_request_in_flight(step)) return {};
  for (const std::unique_ptr<BrokerClient>& broker : brokers_)
    step = std::min(step, broker->room_for_skip(now()));
  return step;
}

Duration Application::longest_rest(Time moved) const {
  // A late response tests the program's own timeout, which may be a count of short sleeps.
  if (instances_.delays_message()) return {};

  Duration rest = timer_rest(trace_, expectation_, moved, now());
  for (const std::unique_ptr<BrokerClient>& broker : brokers_) {
    if (rest > Duration{}) rest = std::clamp(broker->room_for_skip(now()), Duration{}, rest);
  }
  return rest;
}

// --- the phases ---

void Application::prepare() {
  // Record the rows that exist before the program starts, so that they are not mistaken for its
  // output.
  if (expectation_.knowledge == Expectation::Knowledge::nothing && !hooks_.has_failed()) {
    output_.run_queries();
    trace_.written_before = std::exchange(trace_.written, {});
    trace_.identify_anew(trace_.identity);
  }

  context_.run.world.restart(feeder_, Duration{});
  context_.run.wait_until([this] { return is_input_prepared_ || hooks_.has_failed(); },
                          after(now(), input_preparation_time));
  output_.follow_streams();
}

void Application::heal() {
  trace_.healed = now();
  instances_.heal();
}

bool Application::is_over() {
  update_trace();
  const std::optional<Pending> left = pending(trace_, expectation_, hooks_.has_all_output(), now());
  return !left || now() >= left->until;
}

void Application::await_input() {
  while (!hooks_.has_failed() && !is_fed_ && !is_over())
    context_.run.world.run_for(pending_interval);
}

void Application::settle() {
  while (!hooks_.has_failed()) {
    if (is_fed_ && !trace_.input_ended) trace_.input_ended = now();
    if (trace_.input_ended) {
      update_trace();
      output_.poll_queries(has_consumed_input(trace_, expectation_));
    }
    // The rows may have changed since the last query, so the decision is made again after one.
    if (is_over() && (!output_.refresh() || is_over())) break;
    context_.run.world.run_for(pending_interval);
  }

  update_trace();
  trace_.ended = now();
  context_.dependencies.add_interference(trace_.interference);
  for (const std::unique_ptr<BrokerClient>& broker : brokers_) broker->sum_up(true);
  for (FedRecord& record : trace_.input) record.is_acknowledged = is_acknowledged(record);
}

// The rows are read before the instances are removed, because an output command may query the
// program itself.
void Application::prepare_removal(const std::set<SequenceColumn>& advanced) {
  if (!hooks_.has_failed() && now() > trace_.ended) output_.run_queries();
  if (!hooks_.has_failed() && expectation_.knowledge == Expectation::Knowledge::nothing)
    output_.find_generated_columns(advanced);
  if (trace_.unreadable_output && !expectation_.is_baseline() && !trace_.failure)
    trace_.failure = trace_.unreadable_output;

  output_.note_stream_ends();
  was_read_at_removal_ =
      trace_.output_read_until > std::max(now() - 1500ms, trace_.last_activity());
}

void Application::read_to_end() {
  // A producer may have confirmed further records since its queues were read.
  if (!program_.confirms.empty() && !trace_.has_finished && !hooks_.has_failed()) {
    output_.run_queries();
    if (trace_.unreadable_output) trace_.failure = trace_.unreadable_output;
  }

  const bool may_have_written_since = !trace_.has_finished && !expectation_.has_input;
  if (hooks_.has_failed() || (was_read_at_removal_ && !may_have_written_since)) return;
  if (const Result<> read = output_.read_to_end(); !read) trace_.failure = read.error();
}

}  // namespace faultline::harness
