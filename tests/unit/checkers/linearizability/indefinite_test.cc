// Tests histories with many indefinite operations. The shortcuts must agree with the plain search
// on small ones, and long ones must be decided in few steps.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "catch2.h"
#include "checkers/linearizability/models.h"
#include "checkers/linearizability/search.h"
#include "checkers/linearizability/transitions.h"
#include "samples.h"
#include "tier.h"

namespace faultline::linearizability {
namespace {

using Verdict = checkers::Verdict;

struct Load {
  std::uint32_t operations = 0;
  std::uint32_t clients = 0;
  std::uint64_t indefinite_percent = 0;
};

// Returns a correct history. An indefinite operation takes effect in three of four cases.
template <class Samples>
auto concurrent_history(const Samples& samples, RandomStream& random, const Load& load) {
  struct Client {
    std::uint32_t operation = no_event;
    bool has_effect = false;
  };
  std::vector<OperationOf<typename Samples::Model>> history;
  std::vector<Client> clients(load.clients);
  auto server = samples.server();
  for (std::uint32_t event = 0, ended = 0; ended < load.operations; ++event) {
    Client& client = clients[random.below(load.clients)];
    if (client.operation == no_event) {
      const auto number = static_cast<std::uint32_t>(history.size());
      if (number == load.operations) continue;
      const bool is_ok = random.below(100) >= load.indefinite_percent;
      history.push_back({.invoke_index = event,
                         .outcome = is_ok ? Outcome::ok : Outcome::indefinite,
                         .input = samples.sample_input(random, number),
                         .source = number});
      client = {number, false};
      continue;
    }
    auto& operation = history[client.operation];
    if (std::exchange(client.has_effect, true)) {
      operation.completion_index = event;
      client = {};
      ++ended;
    } else if (operation.ok() || random.below(4) > 0) {
      operation.output = samples.respond(server, operation.input);
    }
  }
  return history;
}

template <class Samples>
auto small_history(const Samples& samples, RandomStream& random) {
  const auto operations = static_cast<std::uint32_t>(4 + random.below(11));
  const auto clients = static_cast<std::uint32_t>(1 + random.below(4));
  auto history = concurrent_history(samples, random, {operations, clients, random.below(4) * 17});
  for (std::uint64_t mistakes = random.below(3); mistakes > 0; --mistakes) {
    const std::uint64_t at = random.below(history.size());
    auto& one = history[at];
    auto& other = history[random.below(history.size())];
    switch (random.below(4)) {
      case 0: samples.spoil(random, one.input, one.output); break;
      case 1: std::swap(one.output, other.output); break;
      case 2: one.output = other.output; break;
      default: history.erase(history.begin() + static_cast<std::ptrdiff_t>(at));
    }
  }
  return history;
}

template <class M>
std::string listing(const M& model, const std::vector<OperationOf<M>>& history) {
  std::string text;
  for (const auto& one : history) {
    text += std::to_string(one.invoke_index) + " to " +
            (one.ok() ? std::to_string(one.completion_index) : "never") + ": " +
            to_text(model.describe(one.input, one.ok() ? &one.output : nullptr)) + "\n";
  }
  return text;
}

// Returns the number of histories that each algorithm has decided.
template <class Samples>
std::map<std::string, int> compare_with_search(const Samples& samples,
                                               const typename Samples::Model& model, int count) {
  const Options only_search{.steps = 100'000, .witness_steps = 0, .fast_paths = false};
  RandomStream random = RandomSource(136).stream("small");
  std::map<std::string, int> algorithms;
  int invalid = 0;
  int too_hard = 0;
  for (int i = 0; i < count; ++i) {
    const auto history = small_history(samples, random);
    const Result result = check(model, history);
    ++algorithms[result.algorithm];
    const Verdict::Outcome expected = check(model, history, only_search).outcome;
    if (expected == Verdict::Outcome::unknown) {
      ++too_hard;
      continue;
    }
    if (result.outcome != expected)
      FAIL("history " << i << " is not " << to_string(result.outcome) << ":\n"
                      << listing(model, history));
    if (result.outcome != Verdict::Outcome::invalid) continue;

    ++invalid;
    auto witness = history;
    witness.clear();
    for (const WitnessOperation& one : result.witness) witness.push_back(history[one.index]);
    if (check(model, witness, only_search).outcome == Verdict::Outcome::valid ||
        std::ranges::count(result.witness, true, &WitnessOperation::stuck) != 1)
      FAIL("history " << i << " has a bad witness:\n" << listing(model, history) << result.text);
  }
  CHECK(too_hard < count / 100);
  CHECK(invalid > count / 20);
  CHECK(invalid < count / 2);
  return algorithms;
}

const int small_histories = fewer_if_quick(for_this_tier(100'000));

TEST_CASE("indefinite: the order of a queue decides every history, as the search does") {
  const auto algorithms =
      compare_with_search(SequenceSamples<Queue, false>{}, Queue{}, small_histories);
  CHECK(algorithms.at("queue order") == small_histories);
}

TEST_CASE("indefinite: the order of a stack decides nearly every history, as the search does") {
  const auto algorithms =
      compare_with_search(SequenceSamples<Stack, true>{}, Stack{}, small_histories);
  CHECK(algorithms.at("stack order") > small_histories - small_histories / 100);
}

// Each value is written once, and a cas expects one of the last few.
struct UniqueCasSamples : RegisterSamples {
  RegisterInput sample_input(RandomStream& random, std::uint32_t i) const {
    RegisterInput input = RegisterSamples::sample_input(random, i);
    if (input.kind != RegisterInput::Kind::read) input.value = i;
    if (input.kind == RegisterInput::Kind::cas) input.expected = Value{i} - 1 - input.expected;
    return input;
  }
};

// The texts are decimal numbers. Without a separator, some results can be split in several ways.
struct NumberedKvSamples : KvSamples {
  std::string separator{};

  KvInput sample_input(RandomStream& random, std::uint32_t i) const {
    KvInput input = KvSamples::sample_input(random, i);
    if (input.kind != KvInput::Kind::get) input.value = separator + std::to_string(i) + separator;
    return input;
  }
};

struct UniqueMultiSamples : MultiRegisterSamples {
  MultiRegisterInput sample_input(RandomStream& random, std::uint32_t i) const {
    MultiRegisterInput input = MultiRegisterSamples::sample_input(random, i);
    for (auto& access : input.accesses) access.value = access.write ? i : nil;
    return input;
  }
};

// Callers change, as the processes of Jepsen do.
struct PassingOwnerSamples : MutexSamples {
  MutexInput sample_input(RandomStream& random, std::uint32_t i) const {
    MutexInput input = MutexSamples::sample_input(random, i);
    input.owner += static_cast<std::int32_t>(i / 4);
    return input;
  }
};

TEST_CASE("indefinite: dropping, bounding and merging operations changes no verdict") {
  const int count = small_histories / 5;
  compare_with_search(RegisterSamples{}, Register{}, count);
  compare_with_search(RegisterSamples{.cas = false, .distinct = true}, Register{}, count);
  compare_with_search(UniqueCasSamples{}, Register{}, count);
  compare_with_search(UniqueMultiSamples{}, MultiRegister{}, count);
  compare_with_search(KvSamples{}, Kv{}, count);
  compare_with_search(NumberedKvSamples{}, Kv{}, count);
  compare_with_search(PassingOwnerSamples{}, Mutex{}, count);
  compare_with_search(PassingOwnerSamples{{.check_owner = true}}, Mutex{.check_owner = true},
                      count);
  compare_with_search(SetSamples{}, Set{}, count);
  compare_with_search(LogSamples{}, Log{}, count);
  compare_with_search(ZnodeSamples{}, Znodes{}, count);
}

TEST_CASE("indefinite: the search that repeats operations refutes only invalid histories") {
  RandomStream random = RandomSource(136).stream("repeats");
  const Register model;
  const Options options;
  int refuted = 0;
  for (int i = 0; i < small_histories / 5; ++i) {
    const std::vector<RegisterOperation> history = small_history(RegisterSamples{}, random);
    Transitions<Register> transitions(model, history, {});
    std::vector<SearchOperation> operations;
    for (std::uint32_t index = 0; index < history.size(); ++index) {
      const RegisterOperation& one = history[index];
      if (!one.ok() && one.input.kind == RegisterInput::Kind::read) continue;
      operations.push_back(transitions.operation(
          {index, one.invoke_index, one.ok() ? one.completion_index : no_event}));
    }
    Budget budget(options);
    if (search_with_repeats(operations, transitions, budget).outcome != Verdict::Outcome::invalid)
      continue;
    ++refuted;
    if (check(model, history, {.fast_paths = false}).outcome != Verdict::Outcome::invalid)
      FAIL(listing(model, history));
  }
  CHECK(refuted > small_histories / 100);
}

// Checks a long history of which a third is indefinite, and then the same history with `wrong` as
// its last operation.
template <class Samples>
void decide_in_few_steps(const Samples& samples, const typename Samples::Model& model,
                         OperationOf<typename Samples::Model> wrong) {
  constexpr std::uint32_t operations = 3000;
  const Options limits{.steps = 300 * operations};
  RandomStream random = RandomSource(136).stream("long");
  auto history = concurrent_history(samples, random, {operations, 5, 33});
  CHECK(to_string(check(model, history, limits).outcome) == "valid");

  wrong.invoke_index = no_event - 2;
  wrong.completion_index = no_event - 1;
  wrong.outcome = Outcome::ok;
  history.push_back(wrong);
  CHECK(to_string(check(model, history, limits).outcome) == "invalid");
}

TEST_CASE("indefinite: long histories are decided in a number of steps that is linear") {
  constexpr Value unwritten = -7;
  const QueueOperation take{.input = {.kind = QueueInput::Kind::take}, .output = {unwritten}};
  SECTION("queue") { decide_in_few_steps(SequenceSamples<Queue, false>{}, Queue{}, take); }
  SECTION("stack") { decide_in_few_steps(SequenceSamples<Stack, true>{}, Stack{}, take); }
  SECTION("few values") {
    decide_in_few_steps(RegisterSamples{}, Register{}, {.output = {unwritten}});
  }
  SECTION("unique values") {
    decide_in_few_steps(UniqueCasSamples{}, Register{}, {.output = {unwritten}});
  }
  SECTION("several registers") {
    decide_in_few_steps(UniqueMultiSamples{}, MultiRegister{},
                        {.input = {{{}}}, .output = {{unwritten}}});
  }
  SECTION("texts") { decide_in_few_steps(NumberedKvSamples{{}, " "}, Kv{}, {.output = {"x"}}); }
  SECTION("mutex") {
    decide_in_few_steps(PassingOwnerSamples{{.check_owner = true}}, Mutex{.check_owner = true},
                        {.input = {.kind = MutexInput::Kind::release, .owner = -7}});
  }
  SECTION("set") {
    decide_in_few_steps(SetSamples{}, Set{},
                        {.input = {.kind = SetInput::Kind::read}, .output = {.elements = {7}}});
  }
}

// Parses a sequential history. "+1" enqueues, "-1" dequeues, "-0" finds nothing, "-?" is
// indefinite.
Result queue_result(const std::vector<std::string>& words) {
  std::vector<QueueOperation> history;
  for (const std::string& word : words) {
    const auto number = static_cast<std::uint32_t>(history.size());
    const Value value = word[1] == '?' || word[1] == '0' ? nil : word[1] - '0';
    history.push_back({.invoke_index = 2 * number,
                       .completion_index = 2 * number + 1,
                       .outcome = word[1] == '?' ? Outcome::indefinite : Outcome::ok,
                       .input = word[0] == '+' ? QueueInput{.value = value}
                                               : QueueInput{.kind = QueueInput::Kind::take},
                       .output = {value},
                       .source = number});
  }
  return check(Queue{}, history);
}

TEST_CASE("indefinite: the explanation of a queue names the rule, and only what proves it") {
  const auto explains = [](const std::vector<std::string>& words, const std::string& cause,
                           const std::vector<std::uint32_t>& witness) {
    const Result result = queue_result(words);
    REQUIRE(result.outcome == Verdict::Outcome::invalid);
    CHECK_THAT(result.text, Catch::EndsWith("fits nowhere: " + cause));
    CHECK(to_verdict(result).findings.front().witness == witness);
  };
  explains({"-?", "+1", "-2"}, "no operation added this value", {2});
  explains({"-?", "-1", "+1"}, "this value was added only after it had ended", {1, 2});
  explains({"-?", "+1", "-1", "-1"},
           "this value was added once, and another operation had already returned it", {1, 2, 3});
  explains({"-?", "+1", "+2", "-2", "-1"}, "1 was enqueued before 2, and was dequeued only later",
           {1, 2, 3, 4});
  explains({"+1", "+2", "-2", "-?"}, "1 was enqueued before 2; 1 was never returned", {0, 1, 2});
  explains({"+1", "+2", "-?", "+3", "-3", "-?"},
           "2 was enqueued before 3; 2 values that had to be gone, up to 2, were never returned, "
           "and only 1 removal with an unknown outcome had begun",
           {0, 1, 2, 3, 4});
  explains({"-?", "+1", "-0", "-1"}, "1 was added before it ended, and was still present",
           {1, 2, 3});
}

}  // namespace
}  // namespace faultline::linearizability
