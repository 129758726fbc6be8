#include "app/explain/entity_flow.h"

#include <algorithm>

#include "app/model/applications.h"
#include "app/records/text.h"
#include "app/trace/statement.h"
#include "base/text.h"
#include "harness/campaign/masked_output.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

constexpr std::size_t entity_ids_max = 3;
constexpr std::size_t sequence_steps_max = 80;
constexpr std::size_t step_bytes_shown = 300;

bool is_ascii_digit(char letter) { return letter >= '0' && letter <= '9'; }

// A binary format may put any byte next to a string.
bool mentions(const FlowStep& step, const std::string& id) {
  if (!is_distinctive(id)) return std::ranges::count(words_in(step.transfer.content), id) > 0;
  const std::string content = in_lower_case(step.transfer.content);
  for (std::size_t at = content.find(id); at != std::string::npos; at = content.find(id, at + 1)) {
    const bool continues_number =
        at > 0 && is_ascii_digit(content[at - 1]) && is_ascii_digit(id.front());
    if (!continues_number && !is_ascii_digit(content[at + id.size()])) return true;
  }
  return false;
}

std::string program_of_node(const std::string& node) { return node.substr(0, node.rfind('-')); }

}  // namespace

bool is_distinctive(std::string_view word) {
  return std::ranges::any_of(word, is_ascii_digit) &&
         word.size() >= (std::ranges::all_of(word, is_ascii_digit) ? 6 : 4);
}

Time FlowStep::at() const {
  return transfer.purpose == Purpose::fetch ? transfer.responded.value_or(transfer.sent)
                                            : transfer.sent + held;
}

std::string FlowStep::problem() const {
  if (held > Duration{}) return "held for " + in_seconds(held);
  if (!transfer.error.empty()) return transfer.error;
  if (transfer.responded) return {};
  if (transfer.purpose == Purpose::fetch) return "not received";
  if (!transfer.has_left) return "not sent";
  return transfer.has_taken_effect ? "done, but no response" : "no response";
}

std::string FlowStep::name() const {
  return "'" + transfer.label + "' of " + program_of_node(transfer.node);
}

SystemSteps::SystemSteps(std::vector<const AppTrace*> traces) : traces_(std::move(traces)) {
  const SystemTrace& system = *traces_.front()->system;
  for (const ClientRequest& one : system.requests) {
    if (one.server.empty()) continue;
    const bool is_confirmed = one.outcome == ClientRequest::Outcome::confirmed;
    steps_.push_back({{nullptr, client_node, one.server, shape_of(one.text, false),
                       one.text + " " + one.body + " " + one.response, Purpose::other, one.sent,
                       one.ended, is_confirmed ? "" : one.status},
                      {},
                      true});
  }

  for (const AppTrace* trace : traces_) {
    const std::size_t first = steps_.size();
    add_calls(*trace);
    for (const std::shared_ptr<ServerLog>& log : trace->logs) {
      for (Transfer& transfer : log->transfers(*trace)) steps_.push_back({std::move(transfer)});
    }
    for (std::size_t index = first; index < steps_.size(); ++index) {
      const auto late = trace->late_arrivals.find(steps_[index].transfer.request);
      if (late != trace->late_arrivals.end()) steps_[index].held = late->second;
    }
  }

  std::multimap<Time, const FlowStep*> by_time;
  for (const FlowStep& step : steps_) {
    if (step.at() >= system.began) by_time.emplace(step.at(), &step);
  }
  for (const auto& [at, step] : by_time) all_.push_back(step);
}

void SystemSteps::add_calls(const AppTrace& trace) {
  std::multimap<std::size_t, FlowStep*> by_transaction;
  for (const ServerCall& call : trace.calls) {
    const bool is_empty =
        call.is_idle && (is_commit(call.kind) || call.kind == &request_kinds::delivery);
    if (call.kind == nullptr || (is_empty && call.error.empty())) continue;

    const std::string prefix = call.server + ": ";
    FlowStep& step = steps_.emplace_back(Transfer{
        &call, trace.starts[call.start].node, call.server,
        call.row.substr(std::min(call.row.find(prefix) + prefix.size(), call.row.size())),
        call.text + " " + call.data + " " + call.response, call.kind->purpose, call.sent,
        call.responded, call.error, call.has_left, call.has_taken_effect && !call.is_idle});
    if (is_commit(call.kind)) {
      for (auto [one, end] = by_transaction.equal_range(call.transaction); one != end; ++one)
        one->second->commit = &step;
    }
    by_transaction.emplace(call.transaction, &step);
  }
}

// An id is in some steps of a kind and not in others, unlike the name of a table or of a state. A
// short word could be any amount, so it counts only if a client has used it, and if it is the
// first word or the only number.
EntityIds SystemSteps::ids_in(std::string_view text) const {
  constexpr std::size_t text_bytes_max = 1000;
  EntityIds distinctive;
  EntityIds plain;
  const std::vector<std::string> words =
      words_in(masked_for_output(std::string(text)).substr(0, text_bytes_max));
  const auto numbers = std::ranges::count_if(
      words, [](const std::string& word) { return is_ascii_digit(word.front()); });
  for (const std::string& word : words) {
    std::map<std::string, std::pair<std::size_t, std::size_t>> counts;  // With it, and without.
    bool is_of_client = false;
    for (const FlowStep* step : all_) {
      const bool has_it = mentions(*step, word);
      auto& [with, without] = counts[step->transfer.label];
      ++(has_it ? with : without);
      is_of_client = is_of_client || (has_it && step->is_of_client);
    }
    const auto is_in_some = [](const auto& one) {
      return one.second.first > 0 && one.second.second > 0;
    };
    const bool is_generated = !traces_.front()->identity.input_ids().all_in(word).empty();
    const bool is_single =
        is_of_client && is_distinctive(word) && traces_.front()->system->requests.size() == 1;
    if (!is_generated && !is_single && std::ranges::none_of(counts, is_in_some)) continue;

    if (is_distinctive(word) && std::ranges::count(distinctive, word) == 0)
      distinctive.push_back(word);
    const bool stands_out = word == words.front() || (numbers == 1 && is_ascii_digit(word.front()));
    if (is_of_client && stands_out && plain.empty()) plain.push_back(word);
    if (distinctive.size() == entity_ids_max) break;
  }
  return distinctive.empty() ? plain : distinctive;
}

Flow SystemSteps::flow_of(const EntityIds& ids) const {
  std::set<const FlowStep*> commits;
  Flow flow;
  for (const FlowStep* step : all_) {
    const bool has_id =
        std::ranges::any_of(ids, [&](const std::string& id) { return mentions(*step, id); });
    if (has_id && step->transfer.purpose == Purpose::write) commits.insert(step->commit);
    if (has_id || commits.contains(step)) flow.push_back(step);
  }
  return flow;
}

reports::Sequence SystemSteps::sequence_of(std::string title, const Flow& flow,
                                           const EntityIds& ids) const {
  const Time began = traces_.front()->began;
  std::multimap<Time, reports::SequenceStep> by_time;
  std::map<std::string, std::size_t> repetitions;
  std::set<std::string> nodes;
  for (const FlowStep* step : flow) {
    // A poll or a retry may repeat for hours.
    const Transfer& one = step->transfer;
    const std::size_t repetitions_max = ids.size() * (one.purpose == Purpose::lookup ? 2 : 4);
    const std::size_t count = ++repetitions[step->name() + step->problem()];
    if (count > repetitions_max + 1) continue;

    reports::SequenceStep shown{
        step->at() - began,
        one.node,
        one.server,
        one.label + (count > repetitions_max ? " (and maybe more of these)" : ""),
        one_line(one.content, step_bytes_shown),
        step->problem()};
    for (const std::string& id : ids) {
      if (ids.size() > 1 && mentions(*step, id)) shown.label += " [" + id + "]";
    }
    if (one.purpose == Purpose::fetch) std::swap(shown.from, shown.to);
    by_time.emplace(step->at(), std::move(shown));
    nodes.insert({one.node, one.server});
  }

  for (const AppTrace* trace : traces_) {
    const auto ended = std::ranges::find_if(trace->starts, [&](const ProgramStart& start) {
      return nodes.contains(start.node) && start.ended >= flow.front()->at();
    });
    if (ended != trace->starts.end())
      by_time.emplace(*ended->ended, reports::SequenceStep{*ended->ended - began, ended->node, "",
                                                           how_it_ended(*ended)});
  }

  reports::Sequence sequence{std::move(title)};
  for (auto& [at, step] : by_time) {
    if (sequence.steps.size() < sequence_steps_max) sequence.steps.push_back(std::move(step));
  }
  return sequence;
}

}  // namespace faultline::harness
