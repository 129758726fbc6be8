// Tests that operations keep their verdict when they are written into a history file.
#include <fmt/format.h>

#include <map>

#include "catch2.h"
#include "checkers/formats/check_text.h"
#include "checkers/formats/write/model_syntax.h"
#include "samples.h"

namespace faultline::linearizability {
namespace {

template <class Samples>
void compare_with_text(const Samples& samples, const typename Samples::Model& model) {
  const formats::ModelSyntax syntax = formats::syntax_of(model, {0, 1, 2, 3});
  RandomStream random = RandomSource(1).stream(syntax.name);
  std::vector<OperationOf<typename Samples::Model>> operations;
  for (int i = 0; i < 500; ++i) {
    sample_history(samples, random, operations);
    std::map<std::uint32_t, std::string> events;
    for (const auto& one : operations) {
      const auto line = [&](const char* type, const std::string& members) {
        return fmt::format(R"({{"op":{},"process":9,"type":"{}",{}}})", one.invoke_index, type,
                           members);
      };
      events[one.invoke_index] = line("invoke", formats::event_members(one.input, nullptr));
      if (one.ok())
        events[one.completion_index] = line("ok", formats::event_members(one.input, &one.output));
    }
    std::string text;
    for (const auto& [index, line] : events) text += line + "\n";

    const auto verdict = formats::check_text(syntax.name, text, {}, {syntax.initial});
    INFO(syntax.name << " " << syntax.initial << "\n"
                     << text << (verdict ? "" : verdict.error().detail));
    // Some samples have a result of an impossible shape. The file also refuses a `contains` without
    // an answer, which the model ignores.
    if (!verdict && verdict.error().detail.ends_with("a contains is true or false")) continue;
    constexpr auto invalid = checkers::Verdict::Outcome::invalid;
    REQUIRE((!verdict || verdict->outcome == invalid) ==
            (check(model, operations).outcome == invalid));
  }
}

TEST_CASE("linearizability: each built-in model has the same verdict in a history file") {
  compare_with_text(RegisterSamples{}, Register{});
  compare_with_text(RegisterSamples{}, Register{{1}});
  compare_with_text(RegisterSamples{}, Register{{1, {{0, 2}}}});
  compare_with_text(MultiRegisterSamples{}, MultiRegister{{1, {{1, nil}}}});
  compare_with_text(KvSamples{}, Kv{{"a"}});
  compare_with_text(MutexSamples{}, Mutex{.check_owner = true});
  compare_with_text(SetSamples{}, Set{});
  compare_with_text(SequenceSamples<Queue, false>{}, Queue{});
  compare_with_text(SequenceSamples<Stack, true>{}, Stack{});
  compare_with_text(LogSamples{}, Log{});
  compare_with_text(ZnodeSamples{}, Znodes{});
}

TEST_CASE("linearizability: values that are not UTF-8 stay distinct in a history file") {
  const auto put = [](const char* bytes) {
    return formats::event_members(KvInput{KvInput::Kind::put, 0, bytes}, nullptr);
  };
  CHECK(put("\x80") != put("\x81"));
}

}  // namespace
}  // namespace faultline::linearizability
