// Reads and checks a history within limits on time and memory. The time limit is checked
// periodically. The system enforces the memory limit, and an allocation that fails makes the
// verdict `unknown`. This code runs in its own process (cli/histories/check.cc).
#include "cli/histories/check_file.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <new>

#include "checkers/formats/convert/to_log.h"
#include "checkers/formats/convert/to_messaging.h"
#include "checkers/formats/convert/to_operations.h"
#include "checkers/formats/convert/to_transactions.h"
#include "checkers/isolation/check_transactions.h"
#include "checkers/isolation/render_cycle.h"
#include "checkers/log/check_log.h"
#include "cli/common/progress.h"
#include "cli/histories/check_fit.h"
#include "cli/histories/check_html.h"
#include "cli/histories/check_report.h"
#include "cli/histories/history_input.h"
#include "cli/histories/replay_command.h"
#include "cli/histories/saved_history.h"
#include "reports/lanes_dot.h"
#include "reports/linearizability_json.h"
#include "reports/spacetime.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

using formats::WorkloadKind;

// The search may use 1/search_share of the memory. The rest is for the history.
constexpr std::uint64_t search_share = 2;
// The number of events between two readings of the clock.
constexpr std::uint32_t events_per_clock_check = 4096;
constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20;
constexpr std::string_view only_writes = "no read returned a result, so the history proves nothing";

// Makes allocations beyond `bytes` fail. Does nothing under a sanitizer, whose shadow memory is
// larger than any limit.
void limit_memory([[maybe_unused]] std::uint64_t bytes) {
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
#if defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
  return;
#endif
#endif
  // This allowance covers code, libraries and stacks.
  constexpr std::uint64_t program_bytes = 256 * mebibyte;
  const rlimit limit{bytes + program_bytes, bytes + program_bytes};
  ::setrlimit(RLIMIT_AS, &limit);
#endif
}

class FileChecker {
 public:
  explicit FileChecker(const FileTask& task)
      : task_(task), started_(std::chrono::steady_clock::now()) {}

  Result<FileReport> run() {
    const std::unique_ptr<HistoryInput> input =
        TRY(HistoryInput::open(task_.paths, task_.format, task_.out.empty() ? nullptr : &packer_));
    name_ = input->name();
    outcome_.format = to_string(input->format());
    const bool names_other_checker = task_.workload && task_.workload->kind != WorkloadKind::log;
    if (input->states_guarantees() && !names_other_checker) {
      TRY(check_saved(*input));
    } else {
      const formats::Workload workload = TRY(choose_workload(*input));
      TRY(check_workload(workload, *input));
    }
    if (timed_out_)
      return out_of_reach(name_,
                          fmt::format("the time limit of {} s expired while the file was read",
                                      task_.timeout_ns / 1'000'000'000));

    outcome_.unmet = unmet(task_.required, outcome_.verdict.vacuity);
    add_process_names();
    if (outcome_.history && has_no_record(outcome_.verdict.vacuity))
      doubt_ = "no record was acknowledged or read, so the history proves nothing";
    if (!anything_succeeded())
      doubt_ = "no read and no write succeeded, so the history proves nothing";
    if (outcome_.verdict.outcome == checkers::Verdict::Outcome::valid && outcome_.unmet.empty() &&
        !doubt_.empty()) {
      outcome_.verdict.outcome = checkers::Verdict::Outcome::unknown;
      outcome_.verdict.reason = doubt_;
    }

    FileReport report = report_of(name_, outcome_, seconds());
    if (task_.out.empty()) return report;
    const Result<> written = write_check_html(task_, outcome_, std::move(transcript_),
                                              packer_.json(portable_names(input->file_names())));
    if (!written) report.unwritten_page = written.error().detail;
    return report;
  }

 private:
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }
  bool time_is_over() const {
    return task_.timeout_ns > 0 &&
           std::chrono::steady_clock::now() - started_ > std::chrono::nanoseconds(task_.timeout_ns);
  }

  // Assign, seek and subscribe do not count, because a consumer performs them without the system
  // under test.
  bool anything_succeeded() const {
    if (!outcome_.history) return outcome_.verdict.vacuity.ok > 0;
    return std::ranges::any_of(
        outcome_.history->operations, [](const checkers::LogOperation& operation) {
          using Kind = checkers::OperationKind;
          const bool local = operation.kind == Kind::assign || operation.kind == Kind::seek ||
                             operation.kind == Kind::subscribe;
          return operation.told() == checkers::Outcome::ok && !local;
        });
  }

  static bool has_no_record(const checkers::Vacuity& did) {
    return did.acknowledged + did.sent_acks_0 + did.records_read == 0;
  }

  // The findings call a client by its number.
  void add_process_names() {
    constexpr std::size_t names_shown = 20;
    std::vector<std::string> names;
    for (const auto& [number, name] : process_names_) {
      if (names.size() < names_shown) names.push_back(fmt::format("{} is {}", number, name));
      outcome_.extra["processes"].push_back({number, name});
    }
    if (process_names_.size() > names_shown) names.emplace_back("and more (--json has all)");
    if (!names.empty()) outcome_.said.push_back(reports::list_row("processes", names));
  }

  bool tolerates(std::string_view anomaly) const {
    return std::ranges::find(task_.tolerated, anomaly) != task_.tolerated.end();
  }

  Result<formats::InitialValues> given_initial() const {
    if (!task_.initial) return formats::InitialValues();
    Result<formats::InitialValues> initial = formats::InitialValues::parse(*task_.initial);
    if (!initial)
      return Error(Errc::invalid_argument,
                   fmt::format("--initial {}: {}", *task_.initial, initial.error().detail));
    return initial;
  }

  // Adds the initial values to the report. Fails if --initial refers to a key that is not in the
  // history.
  Result<> report_initial_values(const formats::InitialValues& initial,
                                 std::span<const std::string> keys) {
    if (task_.initial && initial.misses(keys))
      return Error(
          Errc::invalid_argument,
          fmt::format("{}: --initial {}: the history has no such key", name_, *task_.initial));
    if (initial.empty()) return {};
    outcome_.said.push_back({"starts with", initial.text()});
    outcome_.extra["initial"] = initial.text();
    return {};
  }

  Result<formats::Workload> choose_workload(HistoryInput& input) {
    if (task_.workload && task_.workload->kind == WorkloadKind::model) TRY(input.check_supported());
    if (task_.workload == formats::jepsen_set) {
      const Result<formats::Guess> told = input.guess_workload("");
      if (told && is_linearizable_set(*told)) return formats::linearizable_set;
    }
    if (task_.workload) return *task_.workload;
    const Result<formats::Guess> guess =
        input.guess_workload("give --model M, --log, --elle-list-append or --elle-register");
    if (!guess) {
      // The guess ends at a line that cannot be read, and that line is then the cause.
      formats::Event event;
      for (std::size_t i = 0; i < formats::sample_bytes && TRY(input.reader().next(event));) ++i;
      return guess.error();
    }
    outcome_.guessed = guess->reason;
    return *guess->workload;
  }

  Result<> check_workload(const formats::Workload& workload, HistoryInput& input) {
    if (const Result<> fits = check_fit(task_, workload); !fits)
      return Error(fits.error().code, name_ + ": " + fits.error().detail);
    switch (workload.kind) {
      case WorkloadKind::log: return check_run_log(input);
      case WorkloadKind::model: return check_model(workload.model, input);
      case WorkloadKind::list_append: return check_transactions(true, input);
      case WorkloadKind::rw_register: return check_transactions(false, input);
      case WorkloadKind::messaging: return check_messaging(workload.checker, input);
    }
    return {};
  }

  // Feeds all events to `converter`, or as many as there is time for.
  template <class Converter>
  Result<> feed(Converter& converter, HistoryInput& input) {
    std::optional<Progress> progress;
    if (task_.show_progress && input.size_bytes() > 0)
      progress.emplace(input.size_bytes() / mebibyte, "MiB read");

    formats::EventReader& reader = input.reader();
    formats::Event event;
    for (std::uint32_t count = 1; TRY(reader.next(event)); ++count) {
      TRY(converter.add(event, reader));
      if (!event.process_name.empty())
        process_names_.try_emplace(*event.process, event.process_name);
      if constexpr (std::is_same_v<Converter, checkers::HistoryFileReader>) {
        if (!reader.header().find("guarantees").contains("log"))
          transcript_.add_saved(event, reader);
      } else if (!task_.out.empty() && !std::is_same_v<Converter, formats::LogConverter>) {
        TRY(transcript_.add(event, reader));
      }
      if (count % events_per_clock_check != 0) continue;
      if (progress) progress->show(input.bytes_read() / mebibyte, "");
      timed_out_ = time_is_over();
      if (timed_out_) return {};
    }
    return {};
  }

  linearizability::Options search_limits() const {
    linearizability::Options options;
    options.memory_bytes = static_cast<std::size_t>(task_.memory_bytes / search_share);
    options.keep_going = [this] { return !time_is_over(); };
    return options;
  }

  Result<> check_saved(HistoryInput& input) {
    checkers::HistoryFileReader reader;
    TRY(feed(reader, input));
    if (timed_out_) return {};
    checkers::HistoryFile file = TRY(std::move(reader).take(input.reader()));
    if (const Result<> checked =
            check_saved_history(std::move(file), task_, search_limits(), outcome_);
        !checked)
      return Error(checked.error().code, name_ + ": " + checked.error().detail);

    const std::vector<checkers::Finding>& findings = outcome_.verdict.findings;
    if (!outcome_.history) transcript_.count_faults(outcome_.verdict.vacuity);
    if (task_.picture && outcome_.history && !findings.empty())
      outcome_.dot = reports::spacetime_dot(*outcome_.history, findings.front());
    return {};
  }

  Result<> check_run_log(HistoryInput& input) {
    const std::unique_ptr<formats::LogConverter> converter =
        input.format() == formats::Format::jsonl ? formats::make_log_converter()
                                                 : formats::make_kafka_converter();
    TRY(feed(*converter, input));
    if (timed_out_) return {};
    checkers::LogHistory history = std::move(*converter).take();

    Result<checkers::LogPromises> promises = promises_for(history, task_.promises);
    if (!promises)
      return Error(promises.error().code,
                   fmt::format("{}: --guarantee {}", name_, promises.error().detail));
    promises->final_polls_are_whole = true;
    promises->dependencies = checkers::Dependencies::reads;
    promises->tolerated.insert(promises->tolerated.end(), task_.tolerated.begin(),
                               task_.tolerated.end());
    if (promises->linearizable)
      promises->linearizable->duplicates_allowed = tolerates(checkers::anomaly::duplicate);

    outcome_.checker = "log";
    checkers::Guarantees guarantees{.tolerated = promises->tolerated, .log = *promises};
    // A partition orders its acknowledged appends as they happened, unless it loses some.
    if (!promises->linearizable && !tolerates(checkers::anomaly::lost_write) &&
        !tolerates(checkers::anomaly::nonmonotonic_send)) {
      checkers::RealTimeRules& rules = guarantees.log->real_time.emplace();
      for (std::uint32_t p = 0; p < history.partitions.size(); ++p)
        rules.appends_only.emplace_back(p);
    }
    outcome_.verdict = TRY(checkers::check_history({guarantees, history}));
    add_unasked(history, *promises, outcome_);
    if (!task_.promises.texts.empty())
      outcome_.said.push_back(
          {"promised", fmt::format("{}", fmt::join(task_.promises.texts, "  "))});
    outcome_.details = reports::printable_findings_text(outcome_.verdict, &history);
    if (task_.picture && !outcome_.verdict.findings.empty()) {
      outcome_.dot = reports::spacetime_dot(history, outcome_.verdict.findings.front());
    }
    outcome_.history = std::move(history);
    return {};
  }

  Result<> check_model(formats::Model model, HistoryInput& input) {
    formats::InitialValues initial = TRY(given_initial());
    formats::OperationConverter converter(model, std::move(initial));
    TRY(feed(converter, input));
    if (timed_out_) return {};
    const formats::ReadOperations read = std::move(converter).take();
    TRY(report_initial_values(read.initial, read.keys));

    const linearizability::Result result = formats::check(read, search_limits());

    outcome_.checker = fmt::format("model {}, linearizable", to_string(model));
    outcome_.verdict = to_verdict(result, tolerates(checkers::anomaly::not_linearizable));
    outcome_.verdict.vacuity = read.vacuity;
    outcome_.said.push_back({"decided by", std::string(result.algorithm)});
    outcome_.extra["linearizability"] = reports::linearizability_json(result);
    if (const std::vector<std::string> sets = formats::unread_sets(read); !sets.empty()) {
      doubt_ = fmt::format(
          "no read has looked at {}{} since elements were added, so it is unknown whether they are "
          "there",
          sets.front().empty() ? "the set" : "set " + sets.front(),
          sets.size() == 1 ? "" : fmt::format(" and {} more", sets.size() - 1));
    }
    if (result.outcome == checkers::Verdict::Outcome::valid) return {};

    if (result.witness.size() == 1 && has_initial_values(model) && read.initial.empty())
      outcome_.said.push_back({"starts with", "nothing; --initial VALUE changes that"});
    if (model == formats::Model::queue && !outcome_.guessed.empty())
      outcome_.said.push_back(
          {"order", "first in, first out; --model total-queue or unordered-queue allows any"});
    outcome_.details =
        reports::printable_findings_text(outcome_.verdict, nullptr) + witness_text(result);
    if (task_.picture) outcome_.dot = reports::lanes_dot(result);
    return {};
  }

  Result<> check_messaging(messaging::Checker checker, HistoryInput& input) {
    formats::InitialValues initial = TRY(given_initial());
    formats::MessagingConverter converter(checker, std::move(initial));
    TRY(feed(converter, input));
    if (timed_out_) return {};
    if (!converter.initial().empty())
      outcome_.said.push_back({"starts with", converter.initial().text()});
    outcome_.checker = to_string(checker);
    add_messaging_report(messaging::check(checker, std::move(converter).take(), task_.tolerated),
                         outcome_);
    return {};
  }

  Result<> check_transactions(bool lists, HistoryInput& input) {
    formats::InitialValues initial = TRY(given_initial());
    formats::TransactionConverter converter(lists, std::move(initial));
    TRY(feed(converter, input));
    if (timed_out_) return {};
    const formats::ReadTransactions read = std::move(converter).take();
    if (read.cut_short)
      return Error(Errc::too_large,
                   name_ + ": more than 4 billion events, keys or values are too many");
    TRY(report_initial_values(read.initial, read.history.keys));
    if (read.reads == 0) doubt_ = only_writes;

    transactions::TransactionOptions options;
    options.tolerated = task_.tolerated;
    options.workload =
        lists ? transactions::Workload::list_append : transactions::Workload::rw_register;
    options.level = task_.level;
    options.out_of_budget = [this] { return time_is_over(); };
    const transactions::TransactionVerdict result = check_level(read.history, options);

    outcome_.checker =
        fmt::format("{}, {}", lists ? "elle-list-append" : "elle-register", to_string(task_.level));
    outcome_.verdict = result.verdict;
    outcome_.verdict.vacuity = read.vacuity;
    for (checkers::Finding& finding : outcome_.verdict.findings) {
      for (std::uint32_t& operation : finding.witness)
        operation = read.history.transactions[operation].source;
    }

    if (!result.ruled_out.empty()) {
      std::string levels;
      for (const transactions::ConsistencyLevel level : result.ruled_out)
        levels += fmt::format("{}{}", levels.empty() ? "" : ", ", to_string(level));
      outcome_.said.push_back({"rules out", levels + ", and all stronger levels"});
      outcome_.extra["ruled_out"] = levels;
    }

    outcome_.extra["cycles"] = nlohmann::ordered_json::array();
    for (const transactions::Cycle& cycle : result.cycles)
      outcome_.extra["cycles"].push_back(cycle_json(read.history, cycle));
    outcome_.details = reports::printable_findings_text(result.verdict, nullptr);
    if (task_.picture && !result.cycles.empty())
      outcome_.dot = cycle_dot(read.history, result.cycles.front());
    return {};
  }

  const FileTask& task_;
  std::string name_;
  const std::chrono::steady_clock::time_point started_;
  CheckOutcome outcome_;
  Transcript transcript_;
  HistoryPacker packer_;
  std::map<std::int32_t, std::string> process_names_;
  // If not empty, the reason why the verdict is `unknown` even without a finding.
  std::string doubt_;
  bool timed_out_ = false;
};

}  // namespace

FileReport check_file(const FileTask& task) {
  limit_memory(task.memory_bytes);
  try {
    const Result<FileReport> report = FileChecker(task).run();
    if (report) return *report;
    return bad_input(task.name(), report.error().detail);
  } catch (const std::bad_alloc&) {
    return out_of_reach(
        task.name(),
        fmt::format("the history and its check need more than {} MiB; --memory 8G allows more",
                    task.memory_bytes / mebibyte));
  }
}

}  // namespace faultline::cli
