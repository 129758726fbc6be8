#include "reports/conclusion.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/check.h"
#include "base/names/printable.h"

namespace faultline::reports {
namespace {

struct OutcomeRow {
  ExitCode code;
  std::string_view id;
  std::string_view words;
};

const OutcomeRow& outcome_row(Outcome outcome) {
  static constexpr std::array<OutcomeRow, std::to_underlying(Outcome::passed) + 1> rows{{
      {ExitCode::internal, "error", "error"},
      {ExitCode::usage, "bad-input", "bad input"},
      {ExitCode::not_deterministic, "not-deterministic", "not deterministic"},
      {ExitCode::failed, "failed", "failed"},
      {ExitCode::liveness_violated, "liveness-violated", "liveness violated"},
      {ExitCode::no_verdict, "no-verdict", "no verdict"},
      {ExitCode::vacuous, "tested-nothing", "tested nothing"},
      {ExitCode::interrupted, "interrupted", "interrupted"},
      {ExitCode::ok, "passed", "passed"},
  }};
  return rows.at(std::to_underlying(outcome));
}

}  // namespace

ExitCode exit_code_of(Outcome outcome) { return outcome_row(outcome).code; }
std::string_view id_of(Outcome outcome) { return outcome_row(outcome).id; }
std::string_view words_of(Outcome outcome) { return outcome_row(outcome).words; }

Part::Part(std::string part_name, Outcome outcome, std::string part_reason)
    : name(std::move(part_name)), reason(std::move(part_reason)), outcome_(outcome) {}

Part Part::done(std::string name, std::uint64_t evidence) {
  if (evidence > 0) return {std::move(name), Outcome::passed, ""};
  std::string reason = "nothing was checked in " + name;
  return {std::move(name), Outcome::tested_nothing, std::move(reason)};
}

Part Part::not_passed(std::string name, Outcome outcome, std::string reason) {
  ENSURE(outcome != Outcome::passed);
  return {std::move(name), outcome, std::move(reason)};
}

Part Part::skipped(std::string name, std::string reason) {
  Part part(std::move(name), Outcome::tested_nothing, std::move(reason));
  part.is_skipped_ = true;
  return part;
}

Conclusion::Conclusion(std::uint64_t asked, std::string noun)
    : asked_(asked), noun_(std::move(noun)) {}

void Conclusion::add(Part part) {
  ENSURE(answered_ < asked_);
  ++answered_;
  if (part.is_skipped()) ++skipped_;
  parts_.push_back(std::move(part));
}

void Conclusion::add_all(const std::string& name, const Conclusion& inner) {
  ENSURE(answered_ < asked_);
  ++answered_;
  for (Part& part : inner.parts()) {
    part.name = name + ": " + part.name;
    parts_.push_back(std::move(part));
  }
}

void Conclusion::add_further(Part part) { parts_.push_back(std::move(part)); }

void Conclusion::interrupt() { is_interrupted_ = true; }

void Conclusion::require_output(std::string name) {
  if (!std::ranges::contains(outputs_, name, &Output::name))
    outputs_.push_back({std::move(name), std::nullopt});
}

void Conclusion::record_output(const std::string& name, const Result<>& written) {
  require_output(name);
  Output& output = *std::ranges::find(outputs_, name, &Output::name);
  if (!output.written || output.written->has_value()) output.written.emplace(written);
}

void Conclusion::set_headline(std::string text) {
  own_headline_ = std::move(text);
  own_headline_is_for_ = verdict();
}

std::optional<Part> Conclusion::missing_work() const {
  const std::string name = "the remaining " + noun_;
  const std::string progress = fmt::format("{} of {} {}", answered_, asked_, noun_);
  if (is_interrupted_)
    return Part::not_passed(name, Outcome::interrupted, "stopped after " + progress);
  if (answered_ < asked_)
    return Part::not_passed(name, Outcome::no_verdict, "only " + progress + " were done");
  if (asked_ == 0) return Part::not_passed(noun_, Outcome::tested_nothing, "there are no " + noun_);
  if (skipped_ == asked_)
    return Part::not_passed(noun_, Outcome::tested_nothing, "all " + noun_ + " were skipped");
  return std::nullopt;
}

std::vector<Part> Conclusion::missing_outputs() const {
  std::vector<Part> missing;
  for (const auto& [name, written] : outputs_) {
    if (written && written->has_value()) continue;
    // An interrupted command is not expected to begin an output.
    if (!written && is_interrupted_) continue;
    const std::string why = written ? written->error().detail : "it was not written";
    missing.push_back(Part::not_passed(name, Outcome::error, name + ": " + why));
    missing.back().rule = "not-written";
  }
  return missing;
}

// Returns the first of the worst parts, or nothing if all have passed.
std::optional<Part> Conclusion::worst_work() const {
  const Part* worst = nullptr;
  for (const Part& part : parts_) {
    const Outcome so_far = worst != nullptr ? worst->outcome() : Outcome::passed;
    if (!part.is_skipped() && part.outcome() < so_far) worst = &part;
  }

  std::optional<Part> missing = missing_work();
  if (worst == nullptr || (missing && missing->outcome() < worst->outcome())) return missing;
  return *worst;
}

Outcome Conclusion::verdict() const {
  const std::optional<Part> worst = worst_work();
  return worst ? worst->outcome() : Outcome::passed;
}

Outcome Conclusion::outcome() const {
  return missing_outputs().empty() ? verdict() : Outcome::error;
}

std::string Conclusion::reason() const {
  if (const std::vector<Part> missing = missing_outputs(); !missing.empty())
    return missing.front().reason;
  const std::optional<Part> worst = worst_work();
  return worst ? worst->reason : "";
}

std::string Conclusion::headline() const {
  std::string text = own_headline_;
  if (text.empty() || own_headline_is_for_ != verdict()) {
    const std::optional<Part> worst = worst_work();
    text = fmt::format("{}: {}", words_of(verdict()),
                       worst ? printable(worst->reason)
                             : fmt::format("{} of {} {}", asked_ - skipped_, asked_, noun_));
  }

  if (missing_outputs().empty()) return text;
  return fmt::format("{}: {}; otherwise {}", words_of(Outcome::error), printable(reason()), text);
}

std::vector<Part> Conclusion::parts() const {
  std::vector<Part> all = parts_;
  if (std::optional<Part> missing = missing_work()) all.push_back(*std::move(missing));
  for (Part& missing : missing_outputs()) all.push_back(std::move(missing));
  return all;
}

nlohmann::ordered_json conclusion_json(const Conclusion& conclusion) {
  return {{"outcome", id_of(conclusion.outcome())},
          {"exit_code", std::to_underlying(conclusion.exit_code())},
          {"headline", conclusion.headline()},
          {"reason", conclusion.reason()}};
}

}  // namespace faultline::reports
