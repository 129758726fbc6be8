// Tests the rules for a client library on printed lines: a correct history of a seed is valid, and
// each way of tampering with it breaks one rule.
#include <algorithm>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/library/check.h"
#include "checkers/library/lines.h"

namespace faultline::checkers::library {
namespace {

using Symptoms = std::vector<std::string>;

// Prints the lines of one process, with single quotes for double ones.
class PrintedCalls {
 public:
  PrintedCalls() {
    history.brokers = 3;
    history.grace = 10s;
    history.processes = {{"app-0"}};
    open("c1");
  }

  Result<bool> read(std::string line) {
    std::ranges::replace(line, '\'', '"');
    return reader_.read(0, history.end, line);
  }
  void print(const std::string& line) { REQUIRE(read(line).value()); }
  void wait(Duration time) { history.end += time; }

  void open(const std::string& name) {
    client = name;
    event("open", "'backoff_ms':100,'recovers_ms':5000,'settings':{'acks':'all','linger.ms':5}");
  }
  void event(const std::string& type, const std::string& members = "'partitions':['in-0']") {
    print("{'type':'" + type + "','client':'" + client + "'," + members + "}");
  }
  int invoke(const std::string& members = "'progress':true") {
    event("invoke",
          "'f':'call','declares':['Retriable'],'id':" + std::to_string(++id_) + "," + members);
    return id_;
  }
  void ok(int id) { print("{'type':'ok','id':" + std::to_string(id) + "}"); }
  void fail(int id, const std::string& types = "'Timeout','Retriable'") {
    print("{'type':'fail','id':" + std::to_string(id) + ",'error':[" + types + "]}");
  }
  void send(std::int64_t count, Duration over, bool has_worked = false) {
    for (std::int64_t i = 0; i < count; ++i) {
      history.requests.push_back(
          {0, client + "-inner", "FindCoordinator", history.end, has_worked});
      wait(over / count);
    }
  }
  void pause(Duration length, const std::string& node = "app-0") {
    history.stalls.push_back({node, history.end, history.end + length, length});
    wait(length);
  }
  void heal() { history.healed = history.end; }

  Symptoms symptoms() const {
    Symptoms all;
    for (const Finding& finding : check(history).findings)
      all.push_back(finding.anomaly + ": " + finding.variant);
    return all;
  }

  History history{.library = "fake", .workload = "calling"};
  std::string client;

 private:
  LineReader reader_{history};
  int id_ = 0;
};

// One piece of a history, which goes to the limit of what is correct, or just beyond it.
struct HistoryPiece {
  const char* symptom;
  void (*print)(PrintedCalls& out, RandomStream& random, bool is_wrong);
};

const HistoryPiece history_pieces[] = {
    {"call-overdue: call",
     [](PrintedCalls& out, RandomStream& random, bool is_wrong) {
       const std::int64_t timeout_ms = random.between(0, 5000);
       out.pause(1ms * random.between(1, 9000));  // It is over before the call.
       const int id = out.invoke("'timeout_ms':" + std::to_string(timeout_ms));
       out.pause(1ms * timeout_ms, "app-1");
       out.pause(1ms * random.between(0, 9000));
       out.wait(timeout_margin + (is_wrong ? 1ns : 0ns));
       if (is_wrong) out.pause(9s);  // It comes too late to be the reason.
       out.fail(id);
     }},
    {"undeclared-error: call fails with Null",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       out.fail(out.invoke(), is_wrong ? "'Null'" : "'Null','Retriable'");
     }},
    {"callback-order: call out of order",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       const int first = out.invoke("'order':'a'");
       const int second = out.invoke(is_wrong ? "'order':'a'" : "'order':'b'");
       out.ok(second);
       out.ok(first);
     }},
    {"callback-order: call ends twice",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       const int id = out.invoke();
       out.ok(id);
       if (is_wrong) out.fail(id);
     }},
    {"callback-order: call outlives close",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       const int id = out.invoke();
       if (!is_wrong) out.ok(id);
       out.event("close");
       out.open(out.client + "x");
     }},
    {"callback-order: call after close",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       out.event("close");
       if (is_wrong) out.ok(out.invoke());
       out.open(out.client + "x");
     }},
    {"callback-order: assigned after close",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       if (!is_wrong) out.event("assigned");
       out.event("close");
       if (is_wrong) out.event("assigned");
       out.open(out.client + "x");
     }},
    {"callback-order: assigned twice",
     [](PrintedCalls& out, RandomStream& random, bool is_wrong) {
       out.event("assigned");
       if (!is_wrong) out.event(random.chance({1, 2}) ? "lost" : "revoked");
       out.event("assigned");
       out.event("lost");
     }},
    {"callback-order: revoked unowned",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       out.event("assigned");
       out.event("revoked");
       out.event(is_wrong ? "revoked" : "lost");
     }},
    {"callback-order: records unowned",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       out.event("assigned");
       out.event(is_wrong ? "revoked" : "records");
       out.event(is_wrong ? "records" : "revoked");
     }},
    {"broken-promise: exact",
     [](PrintedCalls& out, RandomStream&, bool is_wrong) {
       if (is_wrong) out.event("broken", "'promise':'exact'");
     }},
    // A commit waits, and so do three partitions' callbacks.
    {"request-flood: FindCoordinator",
     [](PrintedCalls& out, RandomStream& random, bool is_wrong) {
       out.wait(2s);
       std::vector<int> ids{out.invoke()};
       for (int i = 0; i < 30; ++i)
         ids.push_back(out.invoke("'order':'" + std::to_string(i % 3) + "'"));
       out.wait(2s);
       out.send(is_wrong ? 317 : random.between(1, 77), 1s);
       for (const int id : ids) out.ok(id);
       out.wait(2s);
     }},
};

TEST_CASE("library: a correct history is valid, and one wrong piece breaks only its rule") {
  for (std::uint64_t seed = 0; seed < 240; ++seed) {
    RandomStream random(seed);
    const HistoryPiece& tampered = history_pieces[seed / 2 % std::size(history_pieces)];
    const bool is_wrong = seed % 2 == 1;
    const std::int64_t position = random.between(0, 9);
    PrintedCalls out;
    for (std::int64_t i = 0; i < 10; ++i) {
      if (i == position) tampered.print(out, random, is_wrong);
      history_pieces[random.below(std::size(history_pieces))].print(out, random, false);
    }
    out.heal();
    out.ok(out.invoke());

    CAPTURE(seed);
    REQUIRE(out.symptoms() == (is_wrong ? Symptoms{tampered.symptom} : Symptoms()));
    REQUIRE(check(out.history).why_vacuous.empty());
  }
}

TEST_CASE("library: a finding names the library, the settings, the call and its times") {
  PrintedCalls out;
  out.wait(1s);
  out.invoke("'timeout_ms':1500");
  out.wait(4s);
  const Finding finding = check(out.history).findings.at(0);
  CHECK(to_text(finding.sentence) ==
        "fake, client c1 on app-0: call, which began at 1.000000 s with a timeout of 1.500 s, was "
        "still open after 4 s. Its settings: acks=all, linger.ms=5");
  CHECK(finding.witness == std::vector<std::uint32_t>{0});
}

TEST_CASE("library: a kill ends the wait for a call, and an exit breaks a promise") {
  PrintedCalls out;
  out.invoke("'timeout_ms':1000");
  out.wait(1min);
  out.history.processes[0].ended = Time(2s);
  CHECK(out.symptoms().empty());
  out.history.processes[0].exit = "died of signal 11";
  CHECK(out.symptoms() == Symptoms{"broken-promise: the process goes on"});
  out.history.processes[0] = {"app-0", Time(3s)};
  CHECK(out.symptoms() == Symptoms{"call-overdue: call"});
}

TEST_CASE("library: a busy client is no flood") {
  PrintedCalls out;
  SECTION("its requests do work") { out.send(5000, 1s, true); }
  SECTION("each lookup has its call") {
    for (int i = 0; i < 1000; ++i) {
      const int id = out.invoke();
      out.send(1, 1ms);
      out.ok(id);
    }
  }
  SECTION("each of many calls keeps the back-off") {
    for (int i = 0; i < 50; ++i) out.invoke();
    out.send(500, 1s);
  }
  SECTION("it promises no back-off") {
    out.history.clients[0].backoff = {};
    out.send(5000, 1s);
  }
  CHECK(out.symptoms().empty());
}

TEST_CASE("library: a flood belongs to the client with the longest matching name") {
  PrintedCalls out;
  out.open("c10");
  out.send(317, 1s);
  CHECK(to_text(check(out.history).findings.at(0).sentence).starts_with("fake, client c10 "));
}

TEST_CASE("library: a client has its own time and the cluster's to recover") {
  PrintedCalls out;
  Duration allowed = 15s;
  bool is_replaced = false;
  SECTION("alone") {}
  SECTION("after a client whose session may last") {
    out.event("close");
    out.open("c2");
    allowed += 5s;
  }
  SECTION("although the workload replaces it") { is_replaced = true; }
  out.ok(out.invoke());
  out.wait(1ns);
  out.heal();

  while (out.history.end + 1s < Time(allowed + 1ms)) {
    const int id = out.invoke();
    out.wait(999ms);
    out.fail(id);
    if (is_replaced) out.event("close");
    if (is_replaced) out.open(out.client + "x");
    REQUIRE(awaits_more(out.history));
  }
  CHECK(out.symptoms().empty());
  CHECK_FALSE(check(out.history).why_vacuous.empty());

  const int id = out.invoke();
  out.wait(1s);
  CHECK(out.symptoms() == Symptoms{"no-recovery: calling"});
  out.print("{'type':'ok','progress':false,'id':" + std::to_string(id) + "}");
  CHECK(out.symptoms() == Symptoms{"no-recovery: calling"});
  if (!is_replaced) CHECK_FALSE(awaits_more(out.history));
}

TEST_CASE("library: one client that works does not hide another that is stuck") {
  PrintedCalls out;
  out.invoke();
  out.heal();
  out.open("c2");
  out.ok(out.invoke());
  CHECK(awaits_more(out.history));
  out.wait(16s);
  CHECK(out.symptoms() == Symptoms{"no-recovery: calling"});
}

TEST_CASE("library: progress is too late only if the client was trying at its deadline") {
  PrintedCalls out;
  out.heal();
  out.fail(out.invoke());
  Symptoms expected;
  SECTION("in time, and later failures do not count") {
    out.wait(15s);
    out.ok(out.invoke());
    out.wait(1min);
    out.fail(out.invoke());
  }
  SECTION("after a rest") { out.wait(1min); }
  SECTION("in a call that outlasts the deadline") {
    const int id = out.invoke();
    out.wait(15s + 1ns);
    out.ok(id);
    expected = {"no-recovery: calling"};
  }
  SECTION("after a failure beyond the deadline") {
    out.wait(16s);
    out.fail(out.invoke());
    expected = {"no-recovery: calling"};
  }
  out.ok(out.invoke());
  CHECK(out.symptoms() == expected);
}

TEST_CASE("library: only requests under a promised back-off count as examined") {
  PrintedCalls out;
  out.send(3, 1s);
  out.send(2, 1s, true);
  out.open("c2");
  out.history.clients[1].backoff = {};
  out.send(7, 1s);
  out.client = "unknown";
  out.send(11, 1s);
  CHECK(check(out.history).examined.back().second == 5);
}

TEST_CASE("library: the run waits for the timeout of a call from before the healing") {
  PrintedCalls out;
  out.invoke("'timeout_ms':60000");
  out.heal();
  out.ok(out.invoke());
  out.wait(61s);
  CHECK(awaits_more(out.history));
  out.wait(1ns);
  CHECK_FALSE(awaits_more(out.history));
}

TEST_CASE("library: a finding quotes no control character, and no endless text") {
  PrintedCalls out;
  out.event("broken", "'promise':'a\\u001b[2J','text':'" + std::string(50'000, 'x') + "'");
  const std::string text = to_text(check(out.history).findings.at(0).sentence);
  CHECK(text.contains("a\\x1"));
  CHECK(text.size() < 2000);
}

TEST_CASE("library: a history without a success is vacuous") {
  PrintedCalls out;
  out.fail(out.invoke());
  CHECK(check(out.history).why_vacuous == "no call of the library succeeded");
}

TEST_CASE("library: a line is a part of the history, of the log, or refused") {
  PrintedCalls out;
  const int id = out.invoke();
  for (const char* line : {"", "INFO {'type':'ok'}", "{'level':'info'}", "{'a':{'type':1}}"})
    CHECK_FALSE(out.read(line).value());
  for (const char* line :
       {"{'type':'ok','id':1", "{'type':'okay','id':1}", "{'type':'ok','id':2}", "{'type':7}",
        "{'type':'fail','id':1,'error':[]}", "{'type':'close','client':'c2'}",
        "{'type':'invoke','id':1,'client':'c1','f':'again'}",
        "{'type':'invoke','id':2,'client':'c1','f':'x','timeout_ms':-1}",
        "{'type':'open','client':'c1','backoff_ms':0,'recovers_ms':0}",
        "{'type':'open','client':'c2','backoff_ms':0}"}) {
    CAPTURE(line);
    CHECK_FALSE(out.read(line).has_value());
  }
  CHECK(out.history.events.size() == 1);
  out.print("{'id':" + std::to_string(id) + ",'type':'ok'}");
}

}  // namespace
}  // namespace faultline::checkers::library
