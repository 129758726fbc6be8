// Which files are state, and which gaps between their changes get a kill.
#include "app/plan/file_kills.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

using request_kinds::file_removal;
using request_kinds::file_rename;
using request_kinds::file_sync;
using request_kinds::file_write;

/// Returns a baseline that makes these calls for each record, and pauses after `burst` records.
AppTrace with_file_cycle(const std::vector<const RequestKind*>& cycle, std::size_t burst) {
  AppTrace trace(*Identity::of(Program()));
  trace.input.resize(24);
  Time now{};
  const auto reach = [&](const Probe& probe) {
    std::vector<Reached>& times = trace.moments[{probe.name, local_files}];
    now += 5us;
    return times.emplace_back(Reached{now, times.empty() ? Time{} : times.back().at, times.size()});
  };
  for (std::size_t record = 0; record < trace.input.size(); ++record) {
    if (record % burst == 0) now += 1s;
    for (const RequestKind* kind : cycle)
      trace.file_calls.push_back(
          {0, kind, "db", 0, {}, reach(kind->before), reach(kind->after), true, true});
  }
  trace.first_part_ended = now;
  return trace;
}

}  // namespace

TEST_CASE("files: a log and a cache are no state, whatever their names") {
  const FileEvidence growing{{}, Time(5s), {{&file_write, 100}, {&file_sync, 1}}, 0, true};
  FileTrace trace;
  trace.changed_files = {{"state.db", growing},
                         {"read.log", growing},
                         {"cache", {.counts = {{&file_rename, 1}}}},
                         {"offset-12", {.counts = {{&file_rename, 2}}}}};
  trace.read_files = {"read.log", "cache"};
  CHECK(state_files_in(trace) == std::set<std::string>{"offset-*", "read.log"});
}

TEST_CASE("files: one file for each record is state") {
  FileTrace trace;
  trace.changed_files = {{"out/1a.gz", {Time(1s), Time(1s)}}, {"out/2b.gz", {Time(3s), Time(3s)}}};
  trace.read_files = {"out/1a.gz", "out/2b.gz"};
  CHECK(state_files_in(trace) == std::set<std::string>{"out/*.gz"});
}

TEST_CASE("files: each of three equal transactions gets a kill, wherever the program pauses") {
  std::vector<const RequestKind*> cycle;
  for (int transaction = 0; transaction < 3; ++transaction)
    cycle.insert(cycle.end(), {&file_write, &file_write, &file_sync, &file_removal});

  for (const std::size_t burst : {1U, 4U, 24U}) {
    const std::vector<FileGap> gaps = file_gaps_in(with_file_cycle(cycle, burst));
    std::set<std::int64_t> transactions;
    for (const FileGap& gap : std::span(gaps).first(3)) {
      CHECK(gap.moment.probe().name == "after file removal");
      CHECK(!gap.time.target);
      transactions.insert(gap.time.occurrence % 3);
    }
    CHECK(transactions.size() == 3);
  }
}

TEST_CASE("files: one write for each record needs two kills") {
  CHECK(file_gaps_in(with_file_cycle({&file_write}, 1)).size() == 2);
}

}  // namespace faultline::harness
