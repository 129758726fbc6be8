#include "harness/programs/failure_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/programs/disk_excuse.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {
namespace {

constexpr std::string_view also_with_sound_disks = "as with sound disks, ";

}  // namespace

void FailureWatch::begin_start(bool has_last_worked) {
  end_report();
  last_mistake_.reset();
  complaint_.reset();
  announcement_.reset();
  ++start_;

  const std::uint64_t damages = damages_();
  if (std::exchange(damages_at_start_, damages) != damages) return survived_paths_.clear();
  if (!has_last_worked || damages == 0) return;
  for (const sim::process::MetDiskFault& fault : met_faults_()) {
    if (fault.kind != sim::process::MetDiskFault::Kind::error) survived_paths_.insert(fault.path);
  }
}

FailureWatch::MetFaults FailureWatch::without_survived(MetFaults met,
                                                       std::string_view words) const {
  if (survived_paths_.empty() || damages_() != damages_at_start_ || names_damage(words)) return met;
  std::erase_if(met, [this](const sim::process::MetDiskFault& fault) {
    return fault.kind != sim::process::MetDiskFault::Kind::error &&
           survived_paths_.contains(fault.path);
  });
  return met;
}

void FailureWatch::note_announcement(std::string_view line, Time at) {
  if (names_damage(line)) complaint_.emplace(line, at);
  if (complaint_ && at - complaint_->second <= reaction_time && announces_exit(line))
    announcement_ = complaint_;
}

void FailureWatch::take_line(std::string_view line, const Moment& moment) {
  note_announcement(line, moment.at);
  const std::uint64_t earlier_reports = reader_.reports();
  std::vector<LoggedMistake> mistakes = reader_.take(line);
  // The excuse of a mistake is what the process had met when it began the report.
  const Sighted earlier = mistakes.empty() ? Sighted{} : report_began_;
  if (reader_.reports() > earlier_reports)
    report_began_ = {moment, run_.world.now(), met_faults_(), start_};
  for (LoggedMistake& mistake : mistakes) {
    const Sighted& sighted = mistake.report > earlier_reports ? report_began_ : earlier;
    take_mistake(std::move(mistake), sighted);
  }
}

const std::string& FailureWatch::program() const {
  for (const NodeNames& nodes : run_.topology.nodes_of_programs) {
    if (std::ranges::contains(nodes, node_)) return nodes.front();
  }
  return node_;
}

void FailureWatch::end_report() {
  if (std::optional<LoggedMistake> mistake = reader_.finish())
    take_mistake(*std::move(mistake), report_began_);
}

void FailureWatch::take_mistake(LoggedMistake mistake, Sighted sighted) {
  constexpr std::size_t signatures_max = 32;
  // Threads are meant to end after SIGTERM.
  if (sighted.moment.is_stopping && !mistake.is_thrown) return;
  sighted.mistake = std::move(mistake);
  last_mistake_ = sighted;

  const ProcessFailure failure{sighted.moment.at, sighted.moment.was_ready, /*is_mistake=*/true,
                               sighted.mistake.context};
  const MetFaults met = without_survived(sighted.met, failure.words);
  if (run_.skips(explaining_fault(met, failure) != nullptr,
                 "exceptions in a server's log that followed a fault of its disk")) {
    return run_.excuse({.signature = program() + " " + sighted.mistake.signature(),
                        .finding = finding_of(sighted, also_with_sound_disks),
                        .is_certain = names_met_error(met, sighted.mistake.text)});
  }
  const bool is_provoked = std::ranges::any_of(run_.provoked_mistakes, [&](const auto& span) {
    return span.low <= sighted.at && sighted.at <= span.high;
  });
  if (is_provoked || unexplained_.size() >= signatures_max) return;
  const auto signature_of = [](const Sighted& one) { return one.mistake.signature(); };
  if (!std::ranges::contains(unexplained_, signature_of(sighted), signature_of))
    unexplained_.push_back(std::move(sighted));
}

bool FailureWatch::excuses_exit(const sim::process::Exit& exit, const Moment& moment,
                                std::string words, checkers::Finding finding) {
  end_report();
  // Only a named cause tells exits apart, because a last line may be about something else.
  std::string signature = fmt::format("{} {}: {}", program(), how_it_ended(exit), finding.variant);
  // An earlier line may be about an error that the process has handled.
  const bool is_certain = !finding.variant.empty() && names_met_error(met_faults_(), words);

  // The process has never worked, or it has reacted to its last mistake.
  const bool is_of_mistake =
      last_mistake_ && (!moment.was_ready || moment.at - last_mistake_->moment.at <= reaction_time);
  if (is_of_mistake) {
    words = last_mistake_->mistake.context;
    std::erase_if(unexplained_, [this](const Sighted& one) {
      return one.start == start_ && one.mistake.signature() == last_mistake_->mistake.signature();
    });
  }

  // An orderly shutdown prints many lines after its reason.
  if (announcement_ && moment.at - announcement_->second <= grace_period)
    words += "\n" + announcement_->first;
  const MetFaults met = without_survived(met_faults_(), words);
  const sim::process::MetDiskFault* const fault =
      explaining_fault(met, {moment.at, moment.was_ready, is_of_mistake, words, exit.signal != 0});
  const bool is_of_error =
      fault != nullptr && fault->kind == sim::process::MetDiskFault::Kind::error;
  // A start may cut the damage off, and stop for what it has lost. So does each start after it.
  const bool is_repeated = start_of_damage_ + 1 == start_ && !words_of_damage_.empty() &&
                           words_of_damage_ == constant_words(words);
  if (fault == nullptr && !is_repeated) {
    // During the set-up, a server may end because another one is not up yet.
    if (run_.has_begun()) run_.result.unexcused.insert(std::move(signature));
    return false;
  }

  if (!is_of_error) {
    words_of_damage_ = !moment.was_ready || names_damage(words) ? constant_words(words) : "";
    start_of_damage_ = start_;
  }
  finding.sentence = checkers::Sentence(also_with_sound_disks) + finding.sentence;
  const std::string cause = is_of_error ? "an error of its disk" : "damage to its files";
  run_.excuse(
      {.signature = std::move(signature),
       .finding = std::move(finding),
       .exemption = Exemption{"the exits of " + node_, "it has ended by itself, after " + cause,
                              Exemption::Kind::excused_exit},
       .is_certain = is_certain});
  return true;
}

checkers::Finding FailureWatch::finding_of(const Sighted& sighted, std::string_view preface) const {
  constexpr Duration background = 5s;
  const LoggedMistake& mistake = sighted.mistake;
  const Time at = run_.since_begin(sighted.at);
  return {.anomaly = std::string(checkers::anomaly::server_exception),
          .sentence = fmt::format("{}{} has logged {}: \"{}\"{}{}", preface, node_,
                                  mistake.is_thrown ? "a programming error" : "a dead thread",
                                  mistake.text, mistake.place.empty() ? "" : " in ", mistake.place),
          .seen = checkers::Sighting{after(at, -background), at},
          .variant = mistake.signature()};
}

void FailureWatch::conclude() {
  end_report();
  for (const Sighted& sighted : std::exchange(unexplained_, {})) {
    run_.result.unexcused.insert(program() + " " + sighted.mistake.signature());
    run_.report(finding_of(sighted));
  }
}

}  // namespace faultline::harness
