#include "app/init/observation.h"

#include <fmt/format.h>

#include <algorithm>

#include <ranges>
#include "app/explain/code_leads.h"
#include "app/plan/occurrences.h"
#include "app/records/text.h"
#include "base/json/fields.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

std::string server_on_node(const std::string& node) { return node.substr(0, node.rfind('-')); }

/// Returns the text after "SERVER:" that reads what the call writes, or an empty one.
std::string query_for_call(const ServerCall& call, const InputIds& ids) {
  const std::vector<std::string_view> words = list_items(call.text, " ");
  if (words.size() < 2 || call.server_kind->query_for == nullptr) return {};
  return call.server_kind->query_for(call, std::string(words[0]), std::string(words[1]), ids);
}

using InputsByOutput = std::map<std::string, std::set<std::size_t>>;

/// Returns the inputs that were sent to each output.
InputsByOutput add_calls(const AppTrace& trace, Observation& seen) {
  InputsByOutput sent;
  std::set<std::size_t> written;
  for (const ServerCall& call : trace.calls) {
    if (call.kind == nullptr) continue;
    seen.used_servers.insert(server_on_node(call.server));
    if (call.kind->purpose == Purpose::lookup)
      seen.read_servers.insert(server_on_node(call.server));
    if (is_sql(*call.kind) || call.kind->family == RequestKind::Family::document)
      seen.used_databases.insert(server_on_node(call.server));
    // What the program writes before its input, as a migration does, is no output.
    const bool is_at_work =
        !call.inputs.empty() || trace.input.empty() || call.sent >= trace.input.front().written;
    if (!call.is_write() || !is_at_work || !call.responded || !call.error.empty()) continue;
    written.insert(call.inputs.begin(), call.inputs.end());
    const std::string query = query_for_call(call, trace.identity.input_ids());
    if (query.empty()) continue;
    const std::string output = server_on_node(call.server) + ":" + query;
    (call.inputs.empty() ? seen.other_outputs : seen.outputs).insert(output);
    sent[output].insert(call.inputs.begin(), call.inputs.end());
  }
  seen.keeps_one_input = seen.keeps_one_input || (written.size() == 1 && trace.input.size() > 1);
  return sent;
}

void add_refusal(const WireTrace& wire, Time began, std::vector<ServerFault>& faults) {
  for (const ServerCall& call : wire.calls) {
    if (!call.is_write() || call.inputs.empty()) continue;
    const RequestErrors* errors = errors_of(*call.server_kind, *call.kind);
    if (errors == nullptr || errors->of_one_record.empty()) continue;
    return faults.push_back({ServerFault::Kind::refusal, std::string(call.kind->before.name),
                             call.server, 0, (call.sent - began + 1s) / 1us});
  }
}

/// An outage begins at a request that follows a record, because a program may not start without
/// its servers.
void add_first_outages(const WireTrace& wire, const RunTrace& run, Time first_input,
                       std::vector<ServerFault>& faults) {
  std::map<std::string, std::pair<std::string_view, const Reached*>> first_of_server;
  for (const auto& [moment, times] : wire.moments) {
    const auto& [probe, server] = moment;
    const RequestKind* kind = kind_with_probe(probe);
    if (kind == nullptr || probe != kind->before.name || is_of_file(*kind) ||
        kind == &request_kinds::ack || (!wire.commits.empty() && kind == wire.commits.front().kind))
      continue;
    const bool is_work =
        kind->purpose == Purpose::write || (kind->purpose == Purpose::lookup && !server.empty());
    const auto next = std::ranges::lower_bound(times, first_input, {}, &Reached::at);
    if (!is_work || next == times.end()) continue;
    auto& first = first_of_server[server];
    if (first.second == nullptr || next->at < first.second->at) first = {probe, &*next};
  }

  for (const auto& [server, first] : first_of_server) {
    const InjectionTime time = time_for(*first.second, run);
    faults.push_back({ServerFault::Kind::outage, std::string(first.first), server,
                      std::max(time.armed, Duration{}) / 1us, (time.reached + 1s) / 1us});
  }
}

void add_retry_outputs(const WireTrace& wire, const InputIds& ids, Observation& seen) {
  // The key is a process and an input.
  std::map<std::pair<std::size_t, std::size_t>, std::set<std::string>> written;
  for (const ServerCall& call : wire.calls) {
    for (const std::vector<std::size_t>* inputs : {&call.inputs, &call.returned}) {
      if (call.kind != &request_kinds::delivery) break;
      for (const std::size_t input : *inputs)
        seen.retry_outputs.merge(written[{call.start, input}]);
    }

    const std::vector<std::string_view> words = list_items(call.text, " ");
    if (!call.is_write() || call.inputs.empty() || words.size() < 2) continue;
    const std::string place =
        call.kind == &request_kinds::publish ? std::string(words[1]) : query_for_call(call, ids);
    for (const std::size_t input : call.inputs)
      written[{call.start, input}].insert(server_on_node(call.server) + ":" + place);
  }
}

void add_logged_errors(const ProcessTrace& process, const InputIds& ids, Observation& seen) {
  for (const ErrorLine& line : process.error_lines) {
    seen.errors.emplace(line.form, line.text);
    if (seen.error_about_input.empty() && !ids.distinct_in(line.text).empty())
      seen.error_about_input = line.text;
  }
}

void add_states(const OutputTrace& trace, InputsByOutput sent, Observation& seen) {
  InputsByOutput stored;
  std::map<std::pair<std::string, std::string>, std::string> last;
  std::map<std::string, std::set<std::string>> values;
  for (WrittenRecord record : trace.written) {
    if (record.output.empty()) record.output = standard_output;
    const std::string value = without_times(record.value, std::nullopt);
    if (record.is_row || !record.key.empty())
      last[{record.output, record.is_row ? value : record.key}] = value;
    for (const std::size_t input :
         trace.identity.input_ids().distinct_in(record.key + " " + record.value))
      stored[record.output].insert(input);
    if (!values.contains(record.output)) seen.examples.push_back(record.value);
    values[record.output].insert(value);
  }
  for (const auto& [output, inputs] : stored) {
    seen.stored_outputs.insert(output);
    seen.id_counts[output] = inputs.size();
    if (inputs.size() < sent[output].size()) seen.overwritten_outputs.insert(output);
  }
  for (const auto& [place, value] : last)
    seen.states[place.first].insert(place.second + " " + value);
  for (const auto& [output, own] : values) seen.record_counts[output] = own.size();
}

void add_last_words(const std::string& name, const ProcessTrace& trace, Observation& seen) {
  constexpr std::size_t errors_max = 3;
  const auto crashed = std::ranges::find_if(trace.starts, &ProgramStart::has_crashed);
  const bool has_crashed = crashed != trace.starts.end();
  if (trace.starts.empty() || !seen.crash.empty() || (!has_crashed && !seen.last_words.empty()))
    return;
  if (has_crashed) seen.crash = name + " " + how_it_ended(*crashed);

  const auto& lines = (has_crashed ? *crashed : trace.starts.back()).last_lines;
  seen.last_words.clear();
  for (const ErrorLine& error : trace.error_lines | std::views::reverse |
                                    std::views::take(errors_max) | std::views::reverse) {
    // The two are cut at different lengths.
    const auto is_same = [&](const std::string& line) {
      return one_line(line, 150) == one_line(error.text, 150);
    };
    if (std::ranges::none_of(lines, is_same)) seen.last_words.push_back(error.text);
  }
  std::ranges::remove_copy_if(
      lines, std::back_inserter(seen.last_words),
      [](const std::string& line) { return without_blanks(line).starts_with("at "); });
}

}  // namespace

Observation observe(std::span<const TracedApp> applications) {
  Observation seen;
  const bool is_alone = applications.size() == 1;
  for (const auto& [trace, expectation] : applications) {
    const std::string& name = expectation.program.name;
    for (const std::shared_ptr<ServerLog>& log : trace.logs) log->add_use(trace, seen);
    for (const std::string& input : seen.inputs) seen.readers.try_emplace(input, name);
    for (const std::uint16_t port : trace.ports)
      seen.origins.insert(fmt::format("http://{}:{}", is_alone ? "localhost" : name, port));
    seen.libraries.insert(trace.libraries.begin(), trace.libraries.end());
    seen.opened_files.merge(own_files_opened_in(trace));
    seen.missing_addresses.insert(trace.missing_addresses.begin(), trace.missing_addresses.end());
    seen.default_responses.merge(std::set(trace.interference.default_responses));
    if (seen.server_error.empty()) {
      seen.server_error = trace.last_server_error;
      seen.failed_request = trace.last_failed_request;
    }
    if (trace.client.first_delivery && !trace.client.unread_queues.empty() &&
        trace.starts.size() == 1)
      seen.skips_partitions = true;
    add_states(trace, add_calls(trace, seen), seen);
    add_refusal(trace, trace.began, seen.possible_faults);
    if (!trace.input.empty())
      add_first_outages(trace, trace,
                        trace.client.first_delivery.value_or(trace.input.front().written),
                        seen.possible_faults);
    add_retry_outputs(trace, trace.identity.input_ids(), seen);
    add_logged_errors(trace, trace.identity.input_ids(), seen);
    add_last_words(is_alone ? "The program" : name, trace, seen);
  }
  std::erase_if(seen.other_outputs,
                [&](const std::string& one) { return seen.outputs.contains(one); });

  const SystemTrace& system = *applications.front().trace.system;
  for (const ClientRequest& one : system.requests) {
    // A broker confirms a message, whatever the program makes of it.
    const bool is_message =
        one.outcome == ClientRequest::Outcome::confirmed && one.http_status == 0;
    if (!one.text.empty() && !is_message)
      seen.responses.push_back({one.text, one.http_status, one.response});
  }
  seen.has_checked = system.has_confirmed_request() && !system.checks.empty();

  return seen;
}

static void list_fields(const JsonFields& field, ObservedResponse& it) {
  field("request", it.request)("status", it.status)("body", it.body);
}

static void list_fields(const JsonFields& field, ServerFault& it) {
  field("kind", it.kind)("probe", it.probe)("server", it.server)("armed_us", it.armed_us);
  field("reached_us", it.reached_us);
}

static void list_fields(const JsonFields& field, Observation& it) {
  field("read_back", it.read_back)("last_read_back", it.last_read_back);
  field("used_databases", it.used_databases)("possible_faults", it.possible_faults);
  field("retry_outputs", it.retry_outputs)("errors", it.errors);
  field("error_about_input", it.error_about_input)("id_counts", it.id_counts);
  field("examples", it.examples)("inputs", it.inputs)("outputs", it.outputs);
  field("other_outputs", it.other_outputs)("missing_topics", it.missing_topics);
  field("missing_steps", it.missing_steps)("script_keys", it.script_keys)("origins", it.origins);
  field("readers", it.readers)("libraries", it.libraries)("opened_files", it.opened_files);
  field("missing_addresses", it.missing_addresses)("used_servers", it.used_servers);
  field("read_servers", it.read_servers)("default_responses", it.default_responses);
  field("server_error", it.server_error)("responses", it.responses)("reactions", it.reactions);
  field("prints_ids", it.prints_ids)("keeps_one_input", it.keeps_one_input);
  field("skips_partitions", it.skips_partitions)("states", it.states);
  field("record_counts", it.record_counts)("stored_outputs", it.stored_outputs);
  field("overwritten_outputs", it.overwritten_outputs)("has_checked", it.has_checked);
  field("is_out_of_time", it.is_out_of_time)("crash", it.crash)("last_words", it.last_words);

  std::string failed_request(it.failed_request.reveal());
  field("failed_request", failed_request);
  if (field.reading) it.failed_request = Secret(std::move(failed_request));
}

std::string encode(const Observation& seen) { return to_json_line(seen); }

Observation decode_observation(const std::string& text) {
  return from_json_line<Observation>(text);
}

}  // namespace faultline::harness
