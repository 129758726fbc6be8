// Tests the cause that follows from the history of a record.
#include "harness/app/explain/follower.h"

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
    trace.broker_logs.push_back(wire_);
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
    if (word == "reset")
      wire_->resets.push_back({start(), "in-0", 6, &exchange(ApiKey::list_offsets)});
    if (word == "insert") call("insert into invoices values ('id0000')");
    if (word == "note") call("insert into seen values ('id0000')");
    if (word == "untraced") call("insert into invoices values ($1)").inputs.clear();
    if (word == "refused") {
      ServerCall& refused = call("insert into invoices values ('id0000')");
      refused.has_taken_effect = refused.has_changed_data = false;
      refused.error = "deadlock detected";
    }
    if (word == "outage") trace.outages.emplace_back(now_, now_);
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
                                               .has_changed_data = true});
  }

  const std::shared_ptr<WireLog> wire_ = std::make_shared<WireLog>(trace.identity);
  Time now_{};
};

const checkers::OutputRecord invoice{"postgres:select * from invoices", "", "id0000", "", {0}};

Explanation loss_in(std::string_view run, std::string_view baseline = "fetch insert commit") {
  return RecordFollower(TraceOf(run).trace, TraceOf(baseline).trace).explain_loss(invoice);
}

}  // namespace

TEST_CASE("cause: a loss gets the mistake whose premise its history has") {
  const std::pair<const char*, std::string_view> cases[] = {
      {"fetch commit kill", mistakes::early_commit.id},
      {"fetch refused commit", mistakes::ignored_failure.id},
      {"fetch refused commit kill", mistakes::ignored_failure.id},
      {"fetch outage commit", mistakes::ignored_failure.id},
      {"fetch refused reset commit", mistakes::reset_to_latest.id},
      {"fetch kill fetch commit", mistakes::early_mark.id},
      // Nothing shows why these were not written, or why the row is gone.
      {"fetch commit", ""},
      {"fetch kill fetch outage commit", ""},
      {"fetch insert commit kill", ""}};
  for (const auto& [run, mistake] : cases) {
    INFO(run);
    CHECK(loss_in(run).mistake == mistake);
  }
}

TEST_CASE("cause: the baseline shows which of a record's statements is missing") {
  const Explanation found = loss_in("fetch note kill fetch commit", "fetch note insert commit");
  CHECK(found.mistake == mistakes::early_mark.id);
  CHECK(found.history->first_difference == 2);
}

TEST_CASE("cause: there is none if the baseline does not show the record's write") {
  const Explanation found = loss_in("fetch untraced commit kill", "fetch untraced commit");
  CHECK(found.mistake.empty());
  CHECK(found.text.starts_with("the cause is not known"));
}

TEST_CASE("cause: a duplicate needs two writes that have taken effect") {
  const auto mistake_in = [](std::string_view run) {
    return RecordFollower(TraceOf(run).trace, TraceOf("fetch insert commit").trace)
        .explain_duplicate(invoice)
        .mistake;
  };
  CHECK(mistake_in("fetch insert kill fetch insert commit") == mistakes::write_not_idempotent.id);
  CHECK(mistake_in("fetch refused kill fetch insert commit").empty());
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

}  // namespace faultline::harness
