#include "checkers/clients/printed_log.h"

#include <algorithm>
#include <set>

#include "checkers/finding_list.h"
#include "checkers/formats/check_text.h"
#include "checkers/formats/convert/to_log.h"
#include "checkers/log/check_log.h"

namespace faultline::checkers {
namespace {

struct ReplicaRead {
  std::set<std::int64_t> values;
  std::optional<std::uint32_t> last_poll;
};

// Reports the acknowledged records that one replica lacks and another has. The rules of logs report
// those that all lack.
void check_replica_reads(const LogHistory& history, Time finals_began, FindingList& found) {
  std::map<std::pair<PartitionIndex, std::int32_t>, ReplicaRead> reads;
  std::set<std::pair<PartitionIndex, std::int64_t>> returned;
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    if (operation.invoked < finals_began) continue;
    if (operation.kind == OperationKind::assign) {
      for (const LogRecord& record : history.records_of(operation)) {
        if (record.offset == 0) reads[{record.partition, operation.process}] = {};
      }
    }
    if (operation.kind != OperationKind::poll) continue;
    for (auto& [key, read] : reads) {
      if (key.second != operation.process) continue;
      // A reader whose last poll has failed may not have come to the end.
      read.last_poll = operation.outcome == Outcome::ok ? std::optional(i) : std::nullopt;
      for (const LogRecord& record : history.polled_by(operation)) {
        if (record.partition != key.first) continue;
        read.values.insert(record.value);
        returned.emplace(record.partition, record.value);
      }
    }
  }

  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& send = history.operations[i];
    if (send.outcome != Outcome::ok || send.invoked >= finals_began) continue;
    for (const LogRecord& record : history.sent_by(send)) {
      if (!returned.contains({record.partition, record.value})) continue;
      for (const auto& [key, read] : reads) {
        if (key.first != record.partition || !read.last_poll || read.values.contains(record.value))
          continue;
        found.add(anomaly::replicas_differ, [&, poll = *read.last_poll] {
          return Finding{
              .subject = history.subject(record.partition),
              .witness = {i, poll},
              .sentence = say("value {} of {} was acknowledged to {}, and one final read has it, "
                              "but the one that ends with {} does not",
                              part::Value{record.value}, history.partition_name(record.partition),
                              part::Operation{i}, part::Operation{poll})};
        });
      }
    }
  }
}

// The run's history has other numbers for the operations, and none for values that are texts.
Sentence in_terms_of_run(const Sentence& sentence, const Names& names,
                         const ObjectHistory& object) {
  Sentence result;
  for (const Part& one : sentence.parts()) {
    const auto* const operation = std::get_if<part::Operation>(&one);
    if (const auto* const value = std::get_if<part::Value>(&one)) {
      result += to_text(Sentence(*value), names);
    } else if (operation != nullptr && operation->index < object.operations.size()) {
      result += part::Operation{object.operations[operation->index]};
    } else {
      std::visit([&](const auto& part) { result += Sentence(part); }, one);
    }
  }
  return result;
}

}  // namespace

Result<Verdict> check_printed_log(std::string_view json_lines, const ObjectHistory& object,
                                  const Guarantees& guarantees) {
  formats::TextInput input(json_lines, "history");
  const auto reader = formats::make_reader(formats::Format::json, input);
  const std::unique_ptr<formats::LogConverter> converter = formats::make_kafka_converter();
  Time finals_began = Time::max();
  for (formats::Event event; TRY(reader->next(event));) {
    if (event.time && event.fields.find("final?").is_true())
      finals_began = std::min(finals_began, Time(Duration(*event.time)));
    TRY(converter->add(event, *reader));
  }
  LogHistory history = std::move(*converter).take();
  for (LogOperation& operation : history.operations)
    operation.final_read = operation.final_read && operation.invoked >= finals_began;

  LogPromises promises;
  promises.tolerated = guarantees.tolerated;
  promises.final_polls_are_whole = true;
  promises.dependencies = Dependencies::reads;
  Verdict verdict = check_run_log(history, promises);

  FindingList found(promises.tolerated, promises.findings_per_anomaly);
  check_replica_reads(history, finals_began, found);
  Verdict of_replicas;
  std::move(found).into(of_replicas);
  std::ranges::move(of_replicas.findings, std::back_inserter(verdict.findings));
  std::ranges::move(of_replicas.counts, std::back_inserter(verdict.counts));
  for (Finding& finding : verdict.findings)
    finding.sentence = in_terms_of_run(finding.sentence, history.names, object);
  return verdict;
}

}  // namespace faultline::checkers
