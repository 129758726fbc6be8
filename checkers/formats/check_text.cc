#include "checkers/formats/check_text.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/formats/convert/to_messaging.h"
#include "checkers/formats/convert/to_operations.h"
#include "checkers/formats/workload.h"

namespace faultline::formats {

namespace {

template <class Converter>
Result<> feed_lines(std::string_view json_lines, Converter& converter) {
  TextInput input(json_lines, "history");
  const std::unique_ptr<EventReader> reader = make_reader(Format::json, input);
  Event event;
  while (TRY(reader->next(event))) TRY(converter.add(event, *reader));
  return {};
}

Result<checkers::Verdict> check_by_model(Model model, std::string_view json_lines,
                                         std::span<const std::string> tolerated,
                                         const TextOptions& options) {
  InitialValues initial;
  if (!options.initial.empty()) initial = TRY(InitialValues::parse(options.initial));
  OperationConverter converter(model, std::move(initial));
  TRY(feed_lines(json_lines, converter));
  const ReadOperations read = std::move(converter).take();
  const bool allowed =
      std::ranges::find(tolerated, checkers::anomaly::not_linearizable) != tolerated.end();
  checkers::Verdict verdict =
      to_verdict(check(read, options.search), allowed, options.search.names);
  verdict.vacuity = read.vacuity;
  if (verdict.outcome == checkers::Verdict::Outcome::valid &&
      (read.vacuity.ok == 0 || !unread_sets(read).empty())) {
    verdict.outcome = checkers::Verdict::Outcome::unknown;
    verdict.reason = read.vacuity.ok == 0
                         ? "no operation succeeded, so the history proves nothing"
                         : "no read has looked at a set since elements were added to it";
  } else if (verdict.outcome == checkers::Verdict::Outcome::valid && options.needs_observation &&
             !has_observation(read)) {
    verdict.outcome = checkers::Verdict::Outcome::unknown;
    verdict.reason = "no read returned a result, so the history proves nothing";
    verdict.has_tested_too_little = true;
  }
  return verdict;
}

}  // namespace

Result<checkers::Verdict> check_text(std::string_view name, std::string_view json_lines,
                                     std::span<const std::string> tolerated,
                                     const TextOptions& options) {
  Workload workload = TRY(workload_of_model(name));
  if (workload == jepsen_set && is_linearizable_set(guess_workload(Format::json, json_lines, true)))
    workload = linearizable_set;
  if (workload.kind == WorkloadKind::model)
    return check_by_model(workload.model, json_lines, tolerated, options);
  MessagingConverter converter(workload.checker);
  TRY(feed_lines(json_lines, converter));
  return messaging::check(workload.checker, std::move(converter).take(), tolerated).verdict;
}

std::vector<std::string_view> checker_names() {
  std::vector<std::string_view> names;
  for (const messaging::Checker checker : messaging::all_checkers())
    names.push_back(to_string(checker));
  for (const Model model : all_models())
    names.push_back(model == Model::set ? "linearizable-set" : to_string(model));
  return names;
}

}  // namespace faultline::formats
