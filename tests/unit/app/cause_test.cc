// Tests the cause that follows from the history of a record.
#include "app/explain/follower.h"

#include "app/explain/cause_groups.h"
#include "app/servers/kafka/wire_log.h"
#include "base/text.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

/// Builds a run from words, each of which is one step with the first input.
class TraceOf {
 public:
  explicit TraceOf(std::string_view words) {
    trace.logs.push_back(wire_);
    for (const std::string_view word : list_items(words, " ")) {
      now_ += 1s;
      add(word);
    }
  }

  AppTrace trace = trace_with(program_with(), {});

 private:
  void add(std::string_view word) {
    if (word == "fetch") exchange(ApiKey::fetch);
    if (word == "commit") exchange(ApiKey::offset_commit);
    if (word == "delete") exchange(ApiKey::delete_records);
    if (word == "reset")
      wire_->resets.push_back({start(), "in-0", 6, &exchange(ApiKey::list_offsets)});
    if (word == "insert") call("insert into invoices values ('id0000')");
    if (word == "note") call("insert into seen values ('id0000')");
    if (word == "keyed") call("insert into invoices values ('id0000', 'key-00017')");
    if (word == "update") call("update invoices set paid where k = 'key-00017'").inputs.clear();
    if (word == "stray") call("update invoices set paid where k = 'key-00099'").inputs.clear();
    if (word == "untraced") call("insert into invoices values ($1)").inputs.clear();
    if (word == "refused") {
      ServerCall& refused = call("insert into invoices values ('id0000')");
      refused.has_taken_effect = refused.has_changed_data = false;
      refused.error = "deadlock detected";
    }
    if (word == "unanswered") {
      ServerCall& lookup = call("select 1");
      lookup.inputs.clear();
      lookup.responded.reset();
    }
    if (word == "outage") trace.outages.push_back({now_, now_, "postgres-0"});
    if (word == "kill") {
      trace.starts.back().ended = now_;
      trace.starts.push_back({"", now_});
    }
  }

  std::size_t start() const { return trace.starts.size() - 1; }

  Exchange& exchange(ApiKey api) {
    return wire_->exchanges.emplace_back(Exchange{.start = start(),
                                                  .api = api,
                                                  .sent = now_,
                                                  .has_left = true,
                                                  .responded = now_,
                                                  .was_carried_out = true,
                                                  .offsets = {{"in-0", 0, 1}}});
  }

  ServerCall& call(const std::string& text) {
    return trace.calls.emplace_back(ServerCall{.start = start(),
                                               .server = "postgres-0",
                                               .kind = &request_kinds::sql_write,
                                               .text = text,
                                               .inputs = {0},
                                               .transaction = trace.calls.size(),
                                               .sent = now_,
                                               .responded = now_,
                                               .has_left = true,
                                               .has_taken_effect = true,
                                               .has_changed_data = true,
                                               .server_kind = kind_named("postgres")});
  }

  const std::shared_ptr<WireLog> wire_ = std::make_shared<WireLog>(trace.identity);
  Time now_{};
};

const checkers::OutputRecord invoice{"postgres:select * from invoices", "", "id0000", "", {0}};

Explanation explained(Explanation (RecordFollower::*explain)(const checkers::OutputRecord&) const,
                      std::string_view run, std::string_view baseline = "fetch insert commit") {
  const TraceOf usual(baseline);
  Expectation expectation = expectation_of(program_with(), usual.trace);
  expectation.program.writes = {IoChannel(invoice.topic)};
  expectation.baseline = &usual.trace;
  return (RecordFollower(TraceOf(run).trace, expectation, true).*explain)(invoice);
}

Explanation loss_in(std::string_view run, std::string_view baseline = "fetch insert commit") {
  return explained(&RecordFollower::explain_loss, run, baseline);
}

Mistake mistake_in(const Explanation& found) {
  return found.fix != nullptr ? found.fix->mistake : Mistake::none;
}

}  // namespace

TEST_CASE("cause: a loss gets the mistake whose premise its history has") {
  using enum Mistake;
  const std::pair<const char*, Mistake> cases[] = {
      {"fetch commit kill", early_ack},
      {"fetch refused commit", ack_of_failure},
      {"fetch refused commit kill", ack_of_failure},
      {"fetch outage commit", ack_of_failure},
      {"fetch refused reset commit", starts_at_end},
      // Nothing shows why these were not written, or why the row is gone.
      {"fetch commit", none},
      {"fetch kill fetch commit", none},
      {"fetch insert commit kill", none}};
  for (const auto& [run, mistake] : cases) {
    INFO(run);
    CHECK(mistake_in(loss_in(run)) == mistake);
    CHECK((loss_in(run).fix == nullptr) == (mistake == none));
  }
}

TEST_CASE("cause: the baseline shows which of a record's statements is missing") {
  const Explanation found = loss_in("fetch note kill fetch commit", "fetch note insert commit");
  CHECK(mistake_in(found) == Mistake::early_mark);
  CHECK(found.history->first_difference == 2);
}

TEST_CASE("cause: there is none if the baseline does not show the record's write") {
  const Explanation found = loss_in("fetch untraced commit kill", "fetch untraced commit");
  CHECK(found.fix == nullptr);
  CHECK(found.text.starts_with("the cause is not known"));
}

TEST_CASE("cause: a duplicate needs two writes that have taken effect") {
  const auto of = [](std::string_view run) {
    return mistake_in(explained(&RecordFollower::explain_duplicate, run));
  };
  CHECK(of("fetch insert kill fetch insert commit") == Mistake::repeated_write);
  CHECK(of("fetch refused kill fetch insert commit") == Mistake::none);
}

TEST_CASE("attribution: writes without ids belong to the inputs that have their words, in order") {
  AppTrace baseline = trace_with(program_with(), {});
  baseline.input[0].value = "open red";
  baseline.input[1].value = "close red";
  baseline.input[2].value = "open blue";
  baseline.input[3].value = "close blue";
  for (const auto& [text, data] : {std::pair("insert into t", "red"),
                                   {"delete from t", "red"},
                                   {"insert into t", "blue"},
                                   {"delete from t", "green"}})
    baseline.calls.push_back({.kind = &request_kinds::sql_write, .text = text, .data = data});

  const Attribution attribution(baseline);
  CHECK(attribution.is_for(baseline.calls[0], 0));
  CHECK(attribution.is_for(baseline.calls[1], 1));
  // Two inputs have this word, and only one write.
  CHECK_FALSE(
      (attribution.is_for(baseline.calls[2], 2) || attribution.is_for(baseline.calls[2], 3)));
}

TEST_CASE("cause: a wrong value lacks the write that finds its row by a generated key") {
  const TraceOf usual("fetch keyed commit update");
  Expectation expectation = expectation_of(program_with(), usual.trace);
  expectation.program.writes = {IoChannel(invoice.topic)};
  expectation.baseline = &usual.trace;
  const auto cause_after = [&](std::string_view run) {
    return RecordFollower(TraceOf(run).trace, expectation, true).explain_wrong(invoice);
  };

  const Explanation cause = cause_after("fetch keyed commit kill");
  CHECK(mistake_in(cause) == Mistake::early_ack);
  CHECK_THAT(cause.text, Catch::Matchers::ContainsSubstring("before its 'update invoices"));
  CHECK(cause_after("fetch keyed commit update kill").fix == nullptr);
  CHECK(cause_after("fetch keyed commit stray kill").fix == nullptr);
}

TEST_CASE("cause: one broken connection is no outage of its server") {
  CHECK(
      loss_in("fetch unanswered commit").text.ends_with("a request to postgres-0 got no response"));
  CHECK(loss_in("fetch outage commit").text.ends_with("a fault disrupted postgres-0"));
}

TEST_CASE("cause: a fault after an early commit counts until the write is due") {
  CHECK(mistake_in(loss_in("fetch commit outage", "fetch commit insert")) ==
        Mistake::ack_of_failure);
  CHECK(mistake_in(loss_in("fetch commit wait wait outage", "fetch commit insert")) ==
        Mistake::none);
}

TEST_CASE("cause: DeleteRecords counts as a commit") {
  CHECK(mistake_in(loss_in("delete")) == Mistake::deletes_unread);
  CHECK(loss_in("fetch delete kill", "fetch delete insert").text.starts_with("it deleted"));
  CHECK(loss_in("fetch commit kill delete").text.starts_with("it committed"));
}

TEST_CASE("cause groups: the most frequent fix stands for its group") {
  const Fix close{Mistake::ack_on_close, {}, "close", ""};
  const Fix timer{Mistake::ack_on_timer, {}, "timer", ""};
  const std::vector<Explanation> causes{{"a", &close}, {"b", &timer}, {"c", &timer}};
  CHECK(group_by_cause(causes, "lost").front().cause.text == "b");
}

TEST_CASE("cause groups: each mistake has one group, and the largest comes first") {
  const Fix early{Mistake::early_ack, {}, "early", ""};
  const Fix overtaken{Mistake::ack_past_unfinished, {}, "overtaken", ""};
  const Fix reset{Mistake::starts_at_end, {}, "reset", ""};
  const Fix repeated{Mistake::reprocessed, {}, "repeated", ""};
  const int commit = 0;
  std::vector<Explanation> causes{{.text = "unknown"},
                                  {.text = "same commit", .decisive = &commit},
                                  {.text = "early", .fix = &early, .decisive = &commit},
                                  {"overtaken", &overtaken}};
  causes.insert(causes.end(), 4, Explanation{"reset", &reset});
  const std::vector<Explanation> others{
      {"reset", &reset}, {.row = "no fix"}, {"repeated", &repeated}};

  std::vector<RecordGroup> groups = group_by_cause(causes, "lost");
  add_other_mistakes(groups, group_by_cause(others, "wrong"));
  std::string text;
  for (const RecordGroup& group : groups)
    text += std::to_string(group.records) + " " + group.cause.text + ", ";
  CHECK(text == "4 reset, 3 early, 1 unknown, 1 repeated, ");
}

TEST_CASE("cause: an error explains a stall only if it ends the client after that request") {
  using enum protocol::ErrorCode;
  const auto is_fatal = [](ApiKey api, protocol::ErrorCode code, bool is_transactional = false) {
    const AppTrace trace = trace_with(program_with(), {});
    WireLog wire(trace.identity);
    Exchange& exchange = wire.exchanges.emplace_back(Exchange{.api = api, .responded = Time{}});
    exchange.error = code;
    exchange.traits.is_transactional = is_transactional;
    Steps steps;
    wire.add_stall_steps(trace, Time{}, steps);
    return std::ranges::contains(steps, Step::Action::refused, &Step::action);
  };

  CHECK(is_fatal(ApiKey::heartbeat, fenced_instance_id));
  CHECK_FALSE(is_fatal(ApiKey::txn_offset_commit, fenced_instance_id));
  CHECK(is_fatal(ApiKey::end_txn, invalid_producer_epoch));
  CHECK_FALSE(is_fatal(ApiKey::produce, invalid_producer_epoch, true));
  CHECK(is_fatal(ApiKey::sync_group, coordinator_load_in_progress));
  CHECK_FALSE(is_fatal(ApiKey::join_group, coordinator_load_in_progress));
  CHECK(is_fatal(ApiKey::produce, message_too_large, true));
  CHECK_FALSE(is_fatal(ApiKey::produce, message_too_large));
}

}  // namespace faultline::harness
