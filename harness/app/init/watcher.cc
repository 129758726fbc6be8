#include "harness/app/init/watcher.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <ranges>

#include "harness/app/init/api_documents.h"
#include "harness/app/init/complaints.h"
#include "harness/app/init/needs.h"
#include "harness/app/init/outputs.h"
#include "harness/app/init/sample_search.h"
#include "harness/app/init/task_queues.h"
#include "harness/app/records/text.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

using Lack = WatchResult::Lack;
using Outputs = std::set<std::string>;

constexpr int watched_runs_max = 40;
constexpr int corrections_max = 12;  // A program may name only one missing member in each run.
constexpr std::size_t inputs_tried_max = 4;
constexpr std::size_t samples_tried_max = 3;
constexpr std::int64_t watched_records = 12;
constexpr const char* plain_records[] = {R"({"id": "{{id}}"})", R"({"id": {{number}}})"};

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
    texts.push_back({file, read_if_there(file).value_or(""),
                     !is_script(file) || has_opened(opened, std::filesystem::absolute(file))});
    bytes += texts.back().text.size();
  }
  return texts;
}

bool is_success(const ObservedResponse& response) {
  return response.status / 100 == 2 || response.status == 302 || response.status == 303;
}

std::vector<std::string> words_in(const Observation& seen) {
  std::vector<std::string> words = seen.last_words;
  if (!seen.crash.empty()) words.push_back(seen.crash + ".");
  // The rest is a request, whose path may be a secret.
  if (!seen.server_error.empty())
    words.push_back(seen.server_error.substr(0, seen.server_error.find(" for ")));
  const auto refused = std::ranges::find_if(seen.responses, [](const ObservedResponse& one) {
    return one.status != 0 && !is_success(one);
  });
  if (refused != seen.responses.end())
    words.push_back(fmt::format("{} got the status {}: {}", refused->request, refused->status,
                                one_line(refused->body, 300)));
  if (seen.is_out_of_time)
    words.emplace_back("The run was ended early; --run-time gives it longer.");
  return words;
}

/// The failure of a run that only looks for something does not end the search.
Result<> unless_interrupted(const Error& error) {
  return error == Errc::cancelled ? Result<>(error) : Result<>();
}

/// A run with input.
struct Attempt {
  InputCandidate input;
  Sample sample;
  Observation seen;
  Outputs proven{};
  std::string evidence{};  // Empty if the run has shown none.
  bool is_aggregate = false;
  bool has_complaint = false;

  bool is_accepted() const {
    const auto is_refused = [](const ObservedResponse& one) {
      return one.status != 0 && !is_success(one);
    };
    return !has_complaint && !seen.keeps_one_input && seen.crash.empty() &&
           std::ranges::none_of(seen.responses, is_refused) &&
           std::ranges::none_of(seen.outputs, is_named_like_dead_letters);
  }
  auto rank() const { return std::tuple(!evidence.empty(), is_accepted(), seen.outputs.size()); }
};

class ProgramWatcher {
 public:
  ProgramWatcher(const std::vector<Sample>& given, DraftRunner& runner, Draft& draft)
      : given_(given), runner_(runner), draft_(draft) {}

  WatchResult watch() {
    const Result<> searched = search();
    write_best();
    if (!searched) return failure(searched.error(), Lack::start);
    needs_.drop_unused();
    return best_ && !best_->evidence.empty() ? prove() : lack();
  }

 private:
  static WatchResult failure(const Error& error, Lack lack) {
    if (error == Errc::cancelled) return {Lack::interrupted, "It was interrupted."};
    return {lack,
            lack == Lack::start ? "The program could not be run." : "`app` cannot test it yet.",
            {error.detail}};
  }

  bool is_system() const { return draft_.command.empty() && draft_.services.size() > 1; }
  bool has_runs_left() const { return runner_.runs() < last_run_; }
  bool is_done() const {
    return !has_runs_left() || (best_ && !best_->evidence.empty() && best_->is_accepted());
  }

  /// Repeats the run until it lacks nothing that can be supplied. `change` applies only to it.
  Result<Observation> run(std::int64_t records, const std::string& what,
                          const std::function<void(Draft&)>& change = {}) {
    while (true) {
      Draft watched = draft_;
      if (change) change(watched);
      Observation seen = TRY(runner_.watch(needs_.for_watching(watched), records, what));
      std::erase_if(seen.outputs, is_state_of_framework);
      std::erase_if(seen.other_outputs, is_state_of_framework);
      if (!needs_.supply(seen) || !has_runs_left()) return seen;
    }
  }

  Result<> search() {
    idle_ = TRY(run(0, "without input", [](Draft& draft) {
      draft.lists["reads"].clear();
      draft.checks.clear();
    }));
    if (!idle_.crash.empty() && !is_system()) return {};
    texts_ = texts_of(files_, idle_.opened_files);
    samples_.emplace(texts_);
    if (!stated_inputs_.empty()) {
      std::vector<InputCandidate> inputs = message_inputs();
      std::erase_if(inputs, [this](const InputCandidate& one) {
        return one.channel != stated_inputs_.front();
      });
      TRY(try_inputs(inputs.empty() ? std::vector{InputCandidate{stated_inputs_.front()}}
                                    : inputs));
    } else {
      // The queues of a system lie between its services.
      if (!is_system()) TRY(try_inputs(message_inputs()));
      for (const std::string& origin : idle_.origins) {
        if (!is_done()) TRY(try_inputs(TRY(routes_at(origin))));
      }
      if (is_system() && !best_) TRY(try_inputs(message_inputs()));
    }
    if (!best_) return look_for_producer();
    return best_->evidence.empty() ? Result<>() : look_for_dead_letters();
  }

  // --- the inputs ---

  std::vector<InputCandidate> message_inputs() const {
    std::vector<InputCandidate> inputs = task_inputs(idle_, draft_, texts_);
    if (!inputs.empty()) return inputs;
    for (const std::string& channel : idle_.inputs) {
      // A program may read its own retries and dead letters.
      if (!may_be_result(channel) && std::ranges::any_of(idle_.inputs, may_be_result)) continue;
      InputCandidate& input = inputs.emplace_back(channel);
      for (const ProjectText& file : texts_)
        std::ranges::move(messages_in_async_api(file, channel), std::back_inserter(input.samples));
    }
    std::ranges::sort(inputs, {}, [](const InputCandidate& one) {
      return std::pair(one.channel.size(), one.channel);
    });
    return inputs;
  }

  /// Sends one request to each of the channels.
  Result<std::vector<ObservedResponse>> ask(const std::vector<DraftLine>& channels,
                                            const std::string& what) {
    return TRY(run(1, what,
                   [&](Draft& draft) {
                     draft.lists["reads"] = channels;
                     draft.texts.erase("input_template");
                     draft.texts.erase("enqueue");
                     draft.checks.clear();
                   }))
        .responses;
  }

  Result<std::vector<InputCandidate>> routes_at(const std::string& origin) {
    // The first response shows what the program says of a route that it does not have.
    std::vector<DraftLine> probes{{origin + "/no-such-route"}};
    for (const char* path : served_documents) probes.push_back({"GET " + origin + path});
    std::vector<InputCandidate> described;
    for (const ProjectText& file : texts_)
      std::ranges::move(routes_in_open_api(file, origin), std::back_inserter(described));
    for (const std::string& path : guess_routes(texts_)) {
      if (std::ranges::count(described, origin + path, &InputCandidate::channel) == 0)
        described.push_back({origin + path});
    }
    for (const InputCandidate& route : described) probes.push_back({route.channel});

    const std::vector<ObservedResponse> responses =
        TRY(ask(probes, "asking for the routes of " + origin));
    std::vector<InputCandidate> routes;
    for (std::size_t index = 1; index < std::min(responses.size(), probes.size()); ++index) {
      const ObservedResponse& response = responses[index];
      if (index <= std::size(served_documents)) {
        routes = routes_in_open_api({response.request, response.body}, origin);
        if (!routes.empty()) break;
      } else if (response.status != 404 && response.status != 405 && response.status != 501 &&
                 (response.status != 0 || responses.front().status != 0)) {
        routes.push_back(described[index - 1 - std::size(served_documents)]);
      }
    }
    return routes;
  }

  std::vector<Sample> samples_for(const InputCandidate& input) const {
    if (!given_.empty()) return given_;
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

  Result<> try_record(const InputCandidate& input, Sample sample) {
    for (int left = corrections_max; left > 0 && !is_done(); --left) {
      if (!tried_.insert(input.channel + input.enqueue + sample.input_template).second) break;
      use_input(input, sample);
      Result<Observation> seen = run(watched_records, "with input in " + input.channel);
      if (!seen && seen.error() == Errc::cancelled) return seen.error();
      // The input may be of no use to this run, as a task with other arguments is.
      Attempt attempt{input, sample, seen ? *seen : Observation()};
      if (!seen) attempt.seen.reactions = attempt.seen.last_words = {seen.error().detail};

      std::vector<std::string> lines = attempt.seen.reactions;
      lines.insert(lines.end(), attempt.seen.last_words.begin(), attempt.seen.last_words.end());
      lines.push_back(attempt.seen.server_error);
      for (const ObservedResponse& response : attempt.seen.responses) {
        if (!is_success(response)) lines.push_back(response.body);
      }
      // What the program also says without input is not about the record.
      for (const std::string& usual : idle_.last_words) std::erase(lines, usual);
      std::optional<std::string> corrected = corrected_template(sample.input_template, lines);
      attempt.has_complaint = corrected || !seen;
      TRY(find_evidence(attempt));
      if (!corrected && attempt.seen.keeps_one_input)
        corrected = with_id_in_each_text(sample.input_template);

      const bool improves_best = best_ && left < corrections_max &&
                                 best_->input.channel == input.channel &&
                                 best_->sample.file == sample.file;
      if (!best_ || attempt.rank() > best_->rank() ||
          (improves_best && attempt.rank() == best_->rank()))
        best_ = std::move(attempt);
      if (!corrected) break;
      sample.input_template = *corrected;
    }
    return {};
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

  // --- the evidence ---

  Result<Observation> run_with_outputs(const Outputs& outputs, std::int64_t records) {
    return run(records, "reading what it writes", [&](Draft& draft) {
      for (const std::string& output : outputs) draft.add("writes", {output});
    });
  }

  Result<> find_evidence(Attempt& attempt) {
    const Observation& seen = attempt.seen;
    // A record that the program refuses may be stored or passed on all the same.
    if (!attempt.is_accepted() && (given_.empty() || seen.keeps_one_input || !seen.crash.empty()))
      return {};
    const bool has_stated_outputs = !stated_outputs_.empty();
    std::ranges::copy_if(
        has_stated_outputs ? seen.stored_outputs : seen.outputs,
        std::inserter(attempt.proven, attempt.proven.end()),
        [&](const std::string& one) { return has_stated_outputs || may_be_result(one); });
    // Beside another output, a key for each input is a cache, a lock or a mark against duplicates.
    const auto is_key = [](const std::string& one) {
      return IoChannel(one).text.starts_with("keys ");
    };
    if (!has_stated_outputs && !std::ranges::all_of(attempt.proven, is_key))
      std::erase_if(attempt.proven, is_key);
    if (!attempt.proven.empty()) attempt.evidence = "The ids of its input reached the output.";
    // A health check or a page for logging in accepts any request.
    const bool has_effect = !stated_inputs_.empty() || !seen.outputs.empty() ||
                            !std::ranges::includes(idle_.other_outputs, seen.other_outputs);
    if (seen.has_checked && has_effect && attempt.is_accepted())
      attempt.evidence = "The checks ran after a successful request.";
    // A request may fail, so the last values after requests are not known.
    if (!attempt.evidence.empty() || !attempt.is_accepted() || !seen.responses.empty()) return {};

    Outputs changed(stated_outputs_.begin(), stated_outputs_.end());
    if (!has_stated_outputs) changed = seen.other_outputs;
    std::erase_if(changed, std::not_fn(may_be_result));
    // A program may count the records that it skips.
    const bool is_guessed = given_.empty() && !has_stated_outputs &&
                            std::ranges::count(plain_records, attempt.sample.input_template) > 0;
    if (changed.empty() || is_guessed) return {};

    // An aggregate has values after a part of the input that the rest replaces. So has a counter of
    // seconds, but that also changes in a run without input.
    Result<Observation> part = run_with_outputs(changed, watched_records / 2);
    Result<Observation> whole = part ? run_with_outputs(changed, watched_records) : part;
    if (!whole) return unless_interrupted(whole.error());
    for (const std::string& output : changed) {
      if (!std::ranges::includes(whole->states[output], part->states[output]) &&
          (has_stated_outputs || !idle_.other_outputs.contains(output)))
        attempt.proven.insert(output);
    }
    attempt.is_aggregate = !attempt.proven.empty();
    if (attempt.is_aggregate) attempt.evidence = "An aggregate changed with its input.";
    return {};
  }

  /// A service registers itself and migrates its tables at its start. So unless the user has named
  /// the output, only messages count, and only those of a program that waits for nothing.
  Result<> look_for_producer() {
    Outputs outputs(stated_outputs_.begin(), stated_outputs_.end());
    if (outputs.empty() && idle_.origins.empty() && idle_.script_keys.empty() &&
        !idle_.is_out_of_time) {
      std::ranges::copy_if(idle_.other_outputs, std::inserter(outputs, outputs.end()),
                           [](const std::string& one) {
                             return one.find(' ') == std::string::npos && may_be_result(one);
                           });
    }
    if (outputs.empty() || !idle_.crash.empty() || !draft_.checks.empty()) return {};

    Observation seen = TRY(run_with_outputs(outputs, 0));
    std::erase_if(outputs, [&](const std::string& one) { return seen.record_counts[one] < 2; });
    if (!outputs.empty())
      best_ = Attempt{{}, {}, std::move(seen), outputs, "It is a producer, and wrote its records."};
    return {};
  }

  /// An output that gets only the records which the program cannot use takes its dead letters.
  Result<> look_for_dead_letters() {
    const Observation& usual = best_->seen;
    if (best_->is_aggregate || !best_->input.enqueue.empty() || !usual.responses.empty()) return {};
    use_input(best_->input, best_->sample);
    const Result<Observation> seen =
        run(watched_records, "with records that it cannot use",
            [](Draft& draft) { draft.texts["input_template"] = {R"({"unexpected": "{{id}}"})"}; });
    if (!seen) return unless_interrupted(seen.error());
    for (const std::string& output : seen->outputs) {
      if (!usual.outputs.contains(output) && !usual.other_outputs.contains(output))
        draft_.add("dead_letter",
                   {output, "The program has written records here that it could not use."});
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
    add_outputs(best_ ? best_->seen : idle_, compares ? best_->proven : Outputs(), draft_);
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
    return {Lack::nothing, best_->evidence};
  }

  WatchResult lack() const {
    if (!idle_.crash.empty() && !(best_ && best_->seen.crash.empty()))
      return {Lack::start, "The program does not start.", words_in(idle_)};
    if (best_) {
      const Observation& seen = best_->seen;
      const bool has_taken_it =
          best_->is_accepted() && (!given_.empty() || !seen.responses.empty());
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

  const std::vector<Sample>& given_;
  DraftRunner& runner_;
  Draft& draft_;
  const std::vector<std::string> stated_inputs_ = draft_.active("reads");
  const std::vector<std::string> stated_outputs_ = draft_.active("writes");
  const int last_run_ = runner_.runs() + watched_runs_max;
  const std::vector<std::filesystem::path> files_ = repository_files();
  NeedSupplier needs_{draft_, files_};

  Observation idle_;  // Of the last run without input.
  std::vector<ProjectText> texts_;
  std::optional<SampleSearch> samples_;
  std::set<std::string> tried_;
  std::set<std::string> other_inputs_;
  std::optional<Attempt> best_;
};

}  // namespace

WatchResult watch_program(const std::vector<Sample>& given, DraftRunner& runner, Draft& draft) {
  return ProgramWatcher(given, runner, draft).watch();
}

}  // namespace faultline::harness
