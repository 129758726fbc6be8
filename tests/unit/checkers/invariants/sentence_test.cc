// Tests that sentences keep the objects that they mention, and that each view formats those objects
// in its readers' terms.
#include "checkers/sentence.h"

#include "catch2.h"
#include "script.h"

using namespace faultline;
using namespace faultline::checkers;

TEST_CASE("sentence: arguments fill the placeholders, and adjacent texts merge into one part") {
  const Sentence inner = say("offset {}", part::Offset{5});
  const Sentence sentence =
      say("{} read {} values up to {}: {}", part::Operation{3}, 17, inner, std::string("done"));
  CHECK(sentence.parts() == std::vector<Part>{part::Operation{3}, std::string(" read "),
                                              part::Number{17},
                                              std::string(" values up to offset "), part::Offset{5},
                                              std::string(": done")});
  CHECK(to_text(sentence) == "op 3 read 17 values up to offset 5: done");
  CHECK(say("{}", "").empty());
}

TEST_CASE("sentence: an object is printed by name, or by number if it has no name") {
  const Sentence sentence =
      say("{}, {}, {}, value {}, value {}, value {}, {}, {}, at {}", part::Process{1},
          part::Process{2}, part::Node{4}, part::Value{7}, part::Value{values_per_sender + 7},
          part::Value{first_text_value}, part::Key{0}, part::Key{1}, part::Instant{Time(-1500us)});
  CHECK(to_text(sentence) ==
        "process 1, process 2, node 4, value 7, value 4294967303, value -9223372036854775807, key "
        "0, key 1, at -0.001500 s");
  const Names names{.processes = {{1, "reader-0"}},
                    .nodes = {{4, "broker-4"}},
                    .keys = {"x", ""},
                    .senders = {{values_per_sender, "bulky-0"}},
                    .texts = {"[1 2]"}};
  CHECK(to_text(sentence, names) ==
        "reader-0, process 2, broker-4, value 7, value bulky-0#7, value [1 2], x, the object, at "
        "-0.001500 s");
  CHECK(names.sender(values_per_sender + 7) == "bulky-0");
  CHECK(names.sender(7).empty());
  CHECK(names.sender(2 * values_per_sender).empty());
}

TEST_CASE("sentence: each client's name is printed only with its first operation") {
  Script script;
  script.send(1, {0, 10});
  script.send(1, {1, 11});
  script.poll(2, {{0, 10}});
  LogHistory history = script.history();
  const Sentence sentence =
      say("{} and {} precede {}", part::Operation{0}, part::Operation{1}, part::Operation{2});
  CHECK(to_text(sentence, history) == "op 0 and op 1 precede op 2");
  history.names.processes = {{1, "writer-0"}, {2, "reader-0"}};
  CHECK(to_text(sentence, history) == "op 0 (writer-0) and op 1 precede op 2 (reader-0)");
  CHECK(to_text(say("{} polled in {}", part::Process{2}, part::Operation{2}), history) ==
        "reader-0 polled in op 2");
}
