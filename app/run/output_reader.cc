#include "app/run/output_reader.h"

#include <algorithm>

#include "app/io/queries.h"
#include "app/model/applications.h"

namespace faultline::harness {
namespace {

constexpr Duration query_interval_min = 1s;
constexpr Duration query_interval_max = 30s;
constexpr Duration unseen_change_time = 4s;
constexpr Duration skipped_between_queries_max = 15min;
constexpr Duration longest_transaction = 61min;  // The value exceeds transaction.max.timeout.ms.

}  // namespace

OutputReader::OutputReader(ApplicationContext& context, const Program& program,
                           TraceView<OutputTrace, const AppTrace> trace,
                           const std::vector<std::unique_ptr<BrokerClient>>& brokers,
                           const Instances& instances, const std::string& suffix,
                           OutputStream::OnRecord on_record)
    : context_(context), trace_(trace.all()), own_(trace.outputs()) {
  Channels left = program.outputs();
  std::erase_if(left, std::mem_fn(&IoChannel::is_printed));

  for (const std::unique_ptr<BrokerClient>& broker : brokers) {
    const auto carries = [&](const IoChannel& channel) { return broker->carries(channel); };
    Channels channels;
    std::ranges::copy_if(left, std::back_inserter(channels), carries);
    if (std::erase_if(left, carries) == 0) continue;

    std::unique_ptr<OutputStream> stream = broker->output(channels);
    if (stream == nullptr) {
      for (const IoChannel& channel : channels)
        queries_.emplace_back(channel, broker->query(channel));
      continue;
    }
    const auto follow = [this, &followed = *stream, on_record](Env& env) {
      followed.follow(env, on_record, [this] {
        return trace_.healed && (trace_.input_ended || trace_.ended != Time{});
      });
    };
    const std::string number = streams_.empty() ? "" : std::to_string(streams_.size());
    streams_.emplace_back(context.run.add_node("output" + number + suffix, follow),
                          std::move(stream));
  }

  if (instances.nodes().empty()) queries_.clear();
  if ((left.empty() && queries_.empty()) || instances.nodes().empty()) return;
  for (const IoChannel& output : left)
    queries_.emplace_back(output, query_for(output, context.run.scenario, context.dependencies,
                                            instances.nodes().front()));
  for (const auto& [output, query] : queries_) {
    const Program* server = program_named(context.run.scenario, output.prefix);
    has_command_ = has_command_ || server == nullptr;
    if (server != nullptr)
      std::ranges::copy(server->nodes(), std::inserter(queried_servers_, queried_servers_.end()));
  }
  query_node_ = context.run.add_node("query" + suffix, [this](Env& env) {
    if (const auto work = std::exchange(query_work_, nullptr)) work(env);
  });
}

void OutputReader::follow_streams() {
  for (const auto& [node, stream] : streams_) context_.run.world.restart(node, Duration{});
}

void OutputReader::note_stream_ends() {
  own_.output_read_until = no_deadline;
  for (const auto& [node, stream] : streams_)
    own_.output_read_until = std::min(trace_.output_read_until, stream->read_until());
}

void OutputReader::run_on_query_node(std::function<void(Env&)> work) {
  if (queries_.empty()) return;

  Run& run = context_.run;
  context_.on_own_request();
  query_work_ = std::move(work);
  run.world.restart(query_node_, Duration{});
  run.wait_until([&] { return !query_work_ && !run.world.is_running(query_node_); }, no_deadline);
}

bool OutputReader::read_rows(Env& env) {
  const Time previous_read = std::exchange(queried_at_, now());
  bool has_changed = false;
  own_.unreadable_output.reset();

  for (const auto& [output, query] : queries_) {
    Result<std::vector<WrittenRecord>> rows = query->read(env);
    if (!rows) own_.unreadable_output = rows.error();
    if (!rows) continue;

    estimate_times(*rows, trace_, previous_read, now());
    if (own_.replace_written(output.item, *std::move(rows))) has_changed = true;
  }
  return has_changed;
}

bool OutputReader::run_queries() {
  bool has_changed = false;
  run_on_query_node([&](Env& env) { has_changed = read_rows(env); });
  answered_at_ = now();
  unchanged_queries_ = has_changed ? 0 : unchanged_queries_ + 1;
  return has_changed;
}

Time OutputReader::last_of(const std::map<std::string, Time>& by_server) const {
  Time last{};
  for (const auto& [server, time] : by_server) {
    if (queried_servers_.contains(server)) last = std::max(last, time);
  }
  return last;
}

void OutputReader::poll_queries(bool has_consumed) {
  if (queries_.empty()) return;
  const bool has_just_consumed =
      has_consumed && std::exchange(consumed_at_query_, trace_.input.size()) != trace_.input.size();

  // The program may also write to other tables of the server, and then the interval grows.
  const auto doublings = static_cast<int>(std::min<std::size_t>(unchanged_queries_, 12));
  const Duration elapsed = trace_.skipped.between(queried_at_, now());
  const Time written = last_of(context_.interception.last_writes);
  const bool has_written =
      has_command_ ||
      (written >= queried_at_ && (has_consumed || now() - written >= query_interval_min));
  const bool is_due_after_write =
      now() - queried_at_ >= std::min(query_interval_min * (1 << doublings), query_interval_max) ||
      elapsed - (now() - queried_at_) >= skipped_between_queries_max;

  // A trigger, a stored function or an index refresh changes rows without a write that we can see.
  const bool is_due_anyway = elapsed >= unseen_change_time * (std::int64_t{1} << (2 * doublings));
  if (has_just_consumed || (has_written && is_due_after_write) || is_due_anyway) run_queries();
}

bool OutputReader::refresh() {
  const bool is_current = has_command_
                              ? now() == answered_at_
                              : trace_.skipped.between(answered_at_, now()) < 100ms &&
                                    last_of(context_.interception.last_requests) < queried_at_ &&
                                    last_of(context_.interception.last_writes) < queried_at_;
  return !is_current && run_queries();
}

void OutputReader::find_generated_columns(const std::set<SequenceColumn>& advanced) {
  run_on_query_node([&](Env& env) {
    const Result<std::set<SequenceColumn>> all = context_.dependencies.sequence_columns(env);
    if (!all) return;

    std::set<SequenceColumn> hidden;
    std::ranges::set_difference(*all, advanced, std::inserter(hidden, hidden.end()));
    for (const auto& [output, query] : queries_)
      own_.generated[output.item] = {members_among(*all, output), members_among(hidden, output)};
  });
}

Result<> OutputReader::read_to_end() {
  const auto is_read = [this, removed_at = now()] {
    note_stream_ends();
    return trace_.output_read_until > removed_at + 1s;
  };
  if (context_.run.wait_until(is_read, after(now(), longest_transaction))) return {};
  return Error(Errc::timed_out, "the output could not be read to its end");
}

}  // namespace faultline::harness
