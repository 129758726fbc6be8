#include "app/explain/call_steps.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>

namespace faultline::harness {
namespace {

using Action = Step::Action;

bool contains(const std::vector<std::size_t>& inputs, std::optional<std::size_t> input) {
  return input && std::ranges::count(inputs, *input) > 0;
}

class CallSteps {
 public:
  CallSteps(const AppTrace& trace, const IoChannel& output, const FollowedRecord& followed,
            const Attribution& attribution, Steps& steps)
      : trace_(trace),
        output_(output),
        input_(followed.input),
        id_(followed.record.id),
        attribution_(attribution),
        steps_(steps) {}

  void add_all() {
    if (!input_ && !trace_.confirmed.empty()) return add_publishes();
    for (const ServerCall& call : trace_.calls) add_call(call);
  }

 private:
  /// The record's last write in a transaction that is still open.
  struct OpenTransaction {
    Action outcome;  // What the record's step is, if the transaction commits.
    std::string statement;
  };

  // If a command reads the output, any server may have it.
  bool is_to_output(const ServerCall& call) const {
    if (output_.kind != IoChannel::Kind::server) return output_.is_command();
    if (call.server.substr(0, call.server.rfind('-')) != output_.prefix) return false;

    // The output of a mock server is its calls that begin with a path, or with a method.
    const std::string_view line = call.request_line;
    return call.server_kind->protocol != "http" || line.starts_with(output_.text) ||
           line.substr(line.find(' ') + 1).starts_with(output_.text);
  }

  void add(Action action, const ServerCall& call, std::string statement = {}) {
    std::string text = call.text + (call.data.empty() ? "" : " with " + call.data);
    if (call.kind == &request_kinds::tcp) text = "sent it to " + call.server;
    if (call.is_one_way) text += ", without a confirm";

    const auto [outcome, suffix] =
        outcome_of(call.has_left, call.responded.has_value(), call.error);
    const Traits traits = Traits{Trait::call}
                              .add(Trait::one_way, call.is_one_way)
                              .add(Trait::publish, call.kind == &request_kinds::publish)
                              .add(Trait::buffered, call.server_kind->buffers_writes)
                              .add(Trait::deduplicated, call.server_kind->protocol == "http");
    steps_.push_back({action, call.sent, call.start, text + suffix,
                      action == Action::marked ? "sent " + quoted_bytes(call.text)
                                               : "wrote {it} to " + call.server,
                      traits, outcome, call.responded, &call, call.server_kind, call.server,
                      std::move(statement), "", call.has_changed_data});
  }

  void add_request(const ServerCall& request) {
    const bool is_to_program = request.server.empty();
    const std::size_t start = is_to_program ? request.start : trace_.start_at(request.sent);
    steps_.push_back(
        {.action = Action::received,
         .at = request.sent,
         .start = start,
         .text = is_to_program ? "received " + request.text : "was given it in " + request.server,
         .traits = {Trait::request},
         .request = &request});
    if (is_to_program && request.has_taken_effect)
      steps_.push_back({.action = Action::committed,
                        .at = *request.responded,
                        .start = start,
                        .text = "responded with a success",
                        .phrase = "confirmed the request {it}",
                        .traits = {Trait::request},
                        .request = &request});
  }

  /// A producer's record has no input, so its own id finds the publishes.
  void add_publishes() {
    const RE2 id(R"((^|\W))" + RE2::QuoteMeta(id_) + R"((\W|$))", RE2::Latin1);
    const auto has_id = [&](const ServerCall& call) {
      return call.kind == &request_kinds::publish &&
             RE2::PartialMatch(call.data.empty() ? call.text : call.data, id);
    };
    // A short id, such as a number, may also be a part of other messages.
    std::set<std::pair<std::string_view, std::string_view>> messages;
    for (const ServerCall& call : trace_.calls) {
      if (has_id(call)) messages.emplace(call.text, call.data);
    }
    if (messages.size() > 1 && id_.find_first_not_of("0123456789") == std::string::npos) return;

    const std::size_t first = steps_.size();
    for (const ServerCall& call : trace_.calls) {
      if (has_id(call) || (is_commit(call.kind) && transactions_.contains(call.transaction)))
        add_write(call, Action::written, statement_of(call));
    }
    for (Step& step : std::span(steps_).subspan(first)) step.traits.add(Trait::buffered);
  }

  void add_call(const ServerCall& call) {
    if (call.kind == nullptr) return contains(call.inputs, input_) ? add_request(call) : void();
    if (call.handles_input) return;  // The queue's log has its step.

    const bool names_it = contains(call.inputs, input_) || attribution_.is_for(call, input_);
    const auto open = transactions_.find(call.transaction);
    if (is_commit(call.kind) && open != transactions_.end()) {
      add_write(call, open->second.outcome, open->second.statement);
      return;
    }

    const bool is_write = call.is_write();
    const bool is_returned = contains(call.returned, input_) && !names_it;
    if (is_returned) readers_.insert(call.start);
    if (contains(call.failed_inputs, input_)) {
      if (!is_to_output(call)) return;
      add(Action::failed, call, statement_of(call));
      steps_.back().text = fmt::format("{}, whose item got {}", call.text, call.item_error);
      steps_.back().traits.add(Trait::item);
      steps_.back().outcome = Step::Outcome::refused;
    } else if (is_write && names_it) {
      add_write(call, is_to_output(call) ? Action::written : Action::stored, statement_of(call));
    } else if (is_write && call.has_changed_data && (is_returned || call.inputs.empty()) &&
               call.kind != &request_kinds::tcp && readers_.erase(call.start) > 0) {
      add_write(call, Action::marked, statement_of(call));
    } else if (is_returned) {
      add(Action::read_back, call);
    }
  }

  void add_write(const ServerCall& call, Action outcome, const std::string& statement) {
    const bool is_accepted = call.responded && call.error.empty();
    const bool needs_commit = !call.has_taken_effect && (is_accepted || call.has_changed_data);
    if (needs_commit) {
      // A write to the output outranks the other statements of its transaction.
      const auto [open, is_new] = transactions_.try_emplace(call.transaction, outcome, statement);
      if (outcome == Action::written) open->second = {outcome, statement};
    }

    if (outcome == Action::written) {
      const Action unfinished = needs_commit ? Action::staged : Action::failed;
      return add(call.has_taken_effect ? outcome : unfinished, call, statement);
    }
    // Another write counts when it takes effect. In a transaction, its statement says the most.
    if (needs_commit) pending_.emplace(call.transaction, &call);
    if (!call.has_taken_effect) return;
    const auto [begin, end] = pending_.equal_range(call.transaction);
    for (auto earlier = begin; earlier != end; ++earlier) add(outcome, *earlier->second, statement);
    add(outcome, call, statement);
  }

  const AppTrace& trace_;
  const IoChannel& output_;
  const std::optional<std::size_t> input_;
  const std::string& id_;
  const Attribution& attribution_;

  Steps& steps_;
  std::map<std::size_t, OpenTransaction> transactions_;  // The key is ServerCall::transaction.
  std::multimap<std::size_t, const ServerCall*> pending_;
  std::set<std::size_t> readers_;  // The processes that have read the record back.
};

}  // namespace

void add_call_steps(const AppTrace& trace, const IoChannel& output, const FollowedRecord& followed,
                    const Attribution& attribution, Steps& steps) {
  CallSteps(trace, output, followed, attribution, steps).add_all();
}

}  // namespace faultline::harness
