#include "app/init/watcher.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <ranges>

#include "app/init/evidence.h"
#include "app/init/inputs.h"
#include "app/init/needs.h"
#include "app/init/outputs.h"
#include "app/init/record_tester.h"
#include "app/init/sample_search.h"
#include "app/records/text.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

using Lack = WatchResult::Lack;

constexpr int corrections_max = 12;  // A program may name only one missing member in each run.
constexpr std::size_t inputs_tried_max = 4;
constexpr std::size_t samples_tried_max = 3;

std::vector<ProjectText> texts_of(const std::vector<std::filesystem::path>& files,
                                  const std::set<std::string>& opened) {
  constexpr std::uintmax_t file_bytes_max = 900'000;
  constexpr std::uintmax_t bytes_max = 32 << 20;
  std::vector<ProjectText> texts;
  std::uintmax_t bytes = 0;
  for (const std::filesystem::path& file : files) {
    std::error_code ignored;
    if (bytes > bytes_max || !may_describe_input(file) || file_size(file, ignored) > file_bytes_max)
      continue;
    const bool is_opened = has_opened(opened, std::filesystem::absolute(file));
    std::string text = read_if_there(file).value_or("");
    // What the program reads at its start is its configuration, with its credentials, or a schema.
    if (is_opened && !is_source_file(file) &&
        !RE2::PartialMatch(text, R"re(\b(properties|fields|openapi|swagger|asyncapi)"? *:)re"))
      continue;
    texts.push_back({file, std::move(text), !is_script(file) || is_opened});
    bytes += texts.back().text.size();
  }
  return texts;
}

std::vector<std::string> words_in(const Observation& seen) {
  std::vector<std::string> words = seen.last_words;
  if (!seen.crash.empty()) words.push_back(seen.crash + ".");
  if (!seen.server_error.empty()) words.push_back(seen.server_error);
  const auto refused = std::ranges::find_if(seen.responses, &ObservedResponse::is_refusal);
  if (refused != seen.responses.end())
    words.push_back(fmt::format("{} got the status {}: {}", refused->request, refused->status,
                                one_line(refused->body, 300)));
  if (seen.is_out_of_time)
    words.emplace_back("The run was ended early; --run-time gives it longer.");
  return words;
}

class ProgramWatcher {
 public:
  ProgramWatcher(const std::vector<Sample>& given, DraftRunner& runner, Draft& draft)
      : stated_{draft.active("reads"), draft.active("writes"), given},
        runner_(runner),
        draft_(draft) {}

  WatchResult watch() {
    const Result<> searched = search();
    const Draft unproven = draft_;
    WatchResult first = conclude(searched);
    Draft first_draft = draft_;

    // The record may lack the member that the program uses as its key. None is tried twice.
    const std::set<std::string> wanted = overwritten_;
    const std::set<std::string> reached = intact_;
    while (!std::exchange(overwritten_, {}).empty() && stated_.samples.empty()) {
      draft_ = unproven;
      intact_.clear();
      const InputCandidate input = std::exchange(best_, {})->input;
      WatchResult next = conclude(try_inputs({input}));
      if (next.lack == Lack::interrupted) return next;
      // A record that goes elsewhere may be one that the program cannot use.
      if (std::ranges::includes(intact_, reached) &&
          std::ranges::find_first_of(intact_, wanted) != intact_.end())
        return next;
    }
    draft_ = std::move(first_draft);
    return first;
  }

 private:
  WatchResult conclude(const Result<>& searched) {
    write_best();
    if (!searched) return failure(searched.error(), Lack::start);
    needs_.drop_unused();
    needs_.note_unknown_servers();
    return best_ && !best_->evidence.empty() ? prove() : lack();
  }

  static WatchResult failure(const Error& error, Lack lack) {
    if (error == Errc::cancelled) return {Lack::interrupted, "It was interrupted."};
    return {lack,
            lack == Lack::start ? "The program could not be run." : "`app` cannot test it yet.",
            {error.detail}};
  }

  bool is_system() const { return draft_.command.empty() && draft_.services.size() > 1; }
  bool is_done() const {
    return !runs_.has_runs_left() || (best_ && !best_->evidence.empty() && best_->is_accepted());
  }

  Result<> search() {
    idle_ = TRY(runs_.run(0, "without input", [](Draft& draft) {
      draft.lists["reads"].clear();
      draft.checks.clear();
    }));
    if (!idle_.crash.empty() && !is_system()) return {};
    texts_ = texts_of(files_, idle_.opened_files);
    samples_.emplace(texts_);
    if (!stated_.inputs.empty()) {
      std::vector<InputCandidate> inputs = message_inputs(idle_, draft_, texts_);
      std::erase_if(inputs, [this](const InputCandidate& one) {
        return one.channel != stated_.inputs.front();
      });
      TRY(try_inputs(inputs.empty() ? std::vector{InputCandidate{stated_.inputs.front()}}
                                    : inputs));
    } else {
      // The queues of a system lie between its services.
      if (!is_system()) TRY(try_inputs(message_inputs(idle_, draft_, texts_)));
      for (const std::string& origin : idle_.origins) {
        if (!is_done()) TRY(try_inputs(TRY(routes_at(origin, texts_, runs_))));
      }
      if (is_system() && !best_) TRY(try_inputs(message_inputs(idle_, draft_, texts_)));
    }
    if (best_ && !best_->evidence.empty()) {
      TRY(look_for_better_record());
      TRY(look_for_first_input());
      TRY(look_for_dead_letters());
    }
    if (best_) return {};
    if (draft_.checks.empty()) best_ = TRY(look_for_producer(idle_, stated_, runs_));
    return {};
  }

  // --- the records ---

  std::vector<Sample> samples_for(const InputCandidate& input) const {
    if (!stated_.samples.empty()) return stated_.samples;
    std::vector<Sample> samples = input.samples;
    std::ranges::move(samples_->samples_for(input.channel), std::back_inserter(samples));
    samples.resize(std::min(samples.size(), samples_tried_max));
    if (input.samples.empty())
      samples.insert(samples.end(), {{"", plain_records[0]}, {"", plain_records[1]}});
    return samples;
  }

  /// Each input gets its likeliest record before any gets a second one.
  Result<> try_inputs(const std::vector<InputCandidate>& inputs) {
    std::multimap<std::size_t, std::pair<const InputCandidate*, Sample>> by_round;
    for (const InputCandidate& input : inputs | std::views::take(inputs_tried_max)) {
      other_inputs_.insert(input.channel);
      std::size_t round = 0;
      for (const Sample& sample : samples_for(input))
        by_round.emplace(round++, std::pair(&input, sample));
    }
    for (const auto& [round, choice] : by_round) {
      if (!is_done()) TRY(try_record(*choice.first, choice.second));
    }
    return {};
  }

  RecordTester tester() {
    const auto use = std::bind_front(&ProgramWatcher::use_input, this);
    return {stated_, idle_, texts_, runs_, failures_, use};
  }

  Result<> try_record(const InputCandidate& input, Sample sample) {
    bool is_guess = false;  // Unlike a correction, it has to lead further.
    for (int left = corrections_max; left > 0 && !is_done(); --left) {
      if (!tried_.insert(input.channel + input.enqueue + sample.input_template).second) break;
      InputAttempt attempt = TRY(tester().attempt(input, sample));
      if (!attempt.corrected) attempt = TRY(tester().with_best_id(std::move(attempt)));
      std::optional<std::string> corrected = attempt.corrected;
      const bool may_reply = !corrected && attempt.evidence.empty() && may_reply_to(input);

      const bool improves_best = best_ && !is_guess && left < corrections_max &&
                                 best_->input.channel == input.channel &&
                                 best_->sample.file == sample.file;
      if (!best_ || attempt.rank() > best_->rank() ||
          (improves_best && attempt.rank() == best_->rank()))
        best_ = std::move(attempt);
      is_guess = may_reply;
      if (may_reply) corrected = with_reply_address(sample.input_template);
      if (!corrected) break;
      sample.input_template = *corrected;
      sample.original.clear();
    }
    return {};
  }

  bool may_reply_to(const InputCandidate& input) const {
    return IoChannel(input.channel).kind == IoChannel::Kind::server && input.enqueue.empty() &&
           std::ranges::any_of(texts_, [](const ProjectText& file) {
             return file.is_used && is_source_file(file.path) &&
                    RE2::PartialMatch(file.text, "(?i)reply_?to");
           });
  }

  void use_input(const InputCandidate& input, const Sample& sample) {
    draft_.lists["reads"] = {{input.channel}};
    draft_.texts.erase("enqueue");
    if (!input.enqueue.empty())
      draft_.texts["enqueue"] = {
          input.enqueue,
          "This enqueues a task for each record. Give it the options that your real producer has."};
    // The input at the top of the file belongs to the first service.
    if (idle_.readers.contains(input.channel))
      std::ranges::partition(draft_.services, [&](const DraftService& one) {
        return one.name.value == idle_.readers.at(input.channel);
      });
    use_sample(sample);
  }

  void use_sample(const Sample& sample) {
    const std::string registration = "The registry gets the schema of the input.";
    for (const char* key : {"setup", "with"})
      std::erase_if(draft_.lists[key],
                    [&](const DraftLine& line) { return line.comment == registration; });
    draft_.texts["input_template"] = {
        sample.input_template, sample.file.empty() ? "" : "From " + sample.file.string() + "."};
    if (!sample.needs_registry) return;

    const std::vector<std::string> servers = draft_.active("with");
    for (const ServerKind* kind : server_kinds()) {
      const auto has_it = [kind](const std::string& one) { return one.starts_with(kind->name); };
      if (RE2::FullMatch(sample.file.filename().string(), kind->setup_files) &&
          std::ranges::none_of(servers, has_it))
        draft_.add("with", {std::string(kind->name), registration});
    }
    draft_.add("setup", {sample.file, registration});
  }

  // --- retries and dead letters ---

  /// An output that takes damaged records has dead letters if a better record goes elsewhere.
  Result<> look_for_better_record() {
    for (const Sample& sample : samples_for(best_->input)) {
      if (!best_->takes_anything || is_made_up(sample, stated_) ||
          tried_.contains(best_->input.channel + sample.input_template))
        continue;
      InputAttempt other = TRY(tester().attempt(best_->input, sample));
      const auto is_reached = [&](const std::string& one) { return other.seen.writes_to(one); };
      if (!other.evidence.empty() && !other.takes_anything &&
          std::ranges::none_of(best_->proven, is_reached))
        best_ = TRY(tester().with_best_id(std::move(other)));
    }
    return {};
  }

  /// A channel for retries leads to the results too, but a test of it would skip the first attempt.
  Result<> look_for_first_input() {
    std::vector<InputCandidate> inputs = message_inputs(idle_, draft_, texts_);
    if (!stated_.inputs.empty() || is_system() || !best_->takes_damage() || inputs.size() < 2)
      return {};
    inputs.resize(std::min(inputs.size(), inputs_tried_max));
    use_input(best_->input, best_->sample);
    const InputCandidate* source = TRY(failures_.source_of_retries(*best_, inputs));
    if (source == nullptr) return {};

    InputAttempt other = TRY(tester().attempt(*source, best_->sample));
    if (!other.evidence.empty() && !other.seen.read_back.contains(best_->input.channel))
      best_ = std::move(other);
    return {};
  }

  Result<> look_for_dead_letters() {
    if (best_->is_aggregate || !best_->input.enqueue.empty() || is_system() ||
        !draft_.checks.empty())
      return {};
    use_input(best_->input, best_->sample);
    const std::vector<DraftLine> found = TRY(failures_.dead_letters(*best_));
    for (const DraftLine& line : found) {
      draft_.add("dead_letter", line);
      other_inputs_.erase(line.value);
    }
    return {};
  }

  // --- the result ---

  void write_best() {
    if (best_ && !best_->input.channel.empty()) use_input(best_->input, best_->sample);
    if (best_ && !best_->input.assumption.empty()) draft_.notes.push_back(best_->input.assumption);
    for (const std::string& input : other_inputs_)
      draft_.add("reads",
                 {input, "This is an input too. All inputs get the same template.", false});
    if (!idle_.script_keys.empty() && !(best_ && !best_->evidence.empty()))
      draft_.texts.try_emplace("enqueue",
                               DraftLine{"python3 enqueue.py",
                                         "For a task queue, name a command that enqueues a task "
                                         "for each line of its standard input.",
                                         false});

    // A system may rightly end an order in another way than the baseline, so it needs a check.
    const bool compares = best_ && !is_system() && draft_.checks.empty();
    add_outputs(best_ ? best_->seen : idle_, compares ? best_->proven : std::set<std::string>(),
                draft_);
    if (compares && best_->takes_anything && !best_->proven.empty() && stated_.samples.empty())
      draft_.notes.push_back(
          fmt::format("Damaged records reach '{}' too. If that is a place for records that fail, "
                      "give --sample a record that the program accepts.",
                      fmt::join(best_->proven, "' and '")));
    if (!compares || !best_->is_aggregate) return;
    draft_.texts["guarantee"] = {"last-value", "Later input replaces the values of this output."};
    draft_.lists["dead_letter"].clear();
  }

  WatchResult prove() {
    if (draft_.active("writes").empty() && draft_.checks.empty())
      return {Lack::check, "The services start and take input, but a system needs a check."};
    const Result<std::optional<Observation>> seen = runner_.prove(draft_);
    if (!seen) return failure(seen.error(), Lack::baseline);

    // A statement with an id may have changed no row, or the program may have deleted it again.
    const bool needs_ids =
        !best_->is_aggregate && !best_->input.channel.empty() && draft_.checks.empty();
    if (*seen && needs_ids &&
        std::ranges::find_first_of((*seen)->stored_outputs, best_->proven) ==
            (*seen)->stored_outputs.end())
      return {Lack::output,
              "The program sends the ids of its input, but `writes` does not have them in the end.",
              words_in(**seen)};
    if (!*seen || !needs_ids) return success_or_question();

    const std::set<std::string>& overwritten = (*seen)->overwritten_outputs;
    intact_ = (*seen)->stored_outputs;
    std::erase_if(intact_, [&](const std::string& one) { return overwritten.contains(one); });
    if (intact_.empty() || !stated_.outputs.empty()) overwritten_ = overwritten;
    if (!stated_.outputs.empty() || !drop_overwritten(**seen)) return success_or_question();
    if (!draft_.active("writes").empty()) return prove();
    return {Lack::output, "Later input overwrites what the program has written for earlier input."};
  }

  WatchResult success_or_question() const {
    const std::set<std::string> unclear = best_->unclear_outputs();
    if (unclear.empty() || !stated_.outputs.empty() || !draft_.checks.empty())
      return {Lack::nothing, best_->evidence};
    return {
        Lack::output,
        fmt::format("No run shows whether '{}' is a result or a cache. Name all results: for a "
                    "cache, a lock or a mark against duplicates, only '{}'.",
                    fmt::join(unclear, "' or '"), fmt::join(draft_.active("writes"), "' and '"))};
  }

  /// What stays in such an output depends on the order of the input, which a fault may change.
  bool drop_overwritten(const Observation& seen) {
    bool has_changed = false;
    for (DraftLine& line : draft_.lists["writes"]) {
      // Records only pass through an outbox, or a table of retries.
      const bool is_emptied = !seen.record_counts.contains(line.value);
      if (!line.is_active || !(is_emptied || seen.overwritten_outputs.contains(line.value)))
        continue;
      line = {line.value, "It does not keep all ids that are sent here.", false};
      has_changed = true;
    }
    return has_changed;
  }

  WatchResult lack() const {
    if (!needs_.missing_server().empty() && (!best_ || !idle_.crash.empty()))
      return {Lack::installation, needs_.missing_server(), words_in(idle_)};
    if (!idle_.crash.empty() && !(best_ && best_->seen.crash.empty()))
      return {Lack::start, "The program does not start.", words_in(idle_)};
    if (best_) {
      const Observation& seen = best_->seen;
      if (!best_->doubt.empty()) return {Lack::record, best_->doubt, words_in(seen)};
      const bool has_taken_it =
          best_->is_accepted() && (!stated_.samples.empty() || !seen.responses.empty());
      if (best_->is_accepted() && seen.has_checked && seen.responses.empty())
        return {Lack::record,
                fmt::format("No write shows that the program has used the input in {}, so the "
                            "checks may have had nothing to check. If you know that it has, the "
                            "file is ready for `app`.",
                            best_->input.channel),
                words_in(seen)};
      return {has_taken_it ? Lack::output : Lack::record,
              fmt::format("No output had the ids of the input in {}.", best_->input.channel),
              words_in(seen)};
    }
    const std::string ports = idle_.origins.empty() ? "listens on no port"
                                                    : fmt::format("no route of {} is known",
                                                                  fmt::join(idle_.origins, " or "));
    return {
        Lack::input,
        fmt::format("No input and no output were found: the program subscribed to nothing, and {}.",
                    ports),
        words_in(idle_)};
  }

  const Stated stated_;
  DraftRunner& runner_;
  Draft& draft_;
  const std::vector<std::filesystem::path> files_ = repository_files();
  NeedSupplier needs_{draft_, files_};
  WatchedRuns runs_{runner_, needs_, draft_};
  FailureExperiments failures_{runs_};

  Observation idle_;  // Of the last run without input.
  std::vector<ProjectText> texts_;
  std::optional<SampleSearch> samples_;
  std::set<std::string> tried_;
  std::set<std::string> other_inputs_;
  std::optional<InputAttempt> best_;
  // The outputs that have kept all ids in the last proof.
  std::set<std::string> intact_;
  // Those that have lost some, if the user has named them or no other output is left.
  std::set<std::string> overwritten_;
};

}  // namespace

WatchResult watch_program(const std::vector<Sample>& given, DraftRunner& runner, Draft& draft) {
  return ProgramWatcher(given, runner, draft).watch();
}

}  // namespace faultline::harness
