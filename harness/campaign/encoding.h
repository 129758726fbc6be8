// The JSON encoding of the data that a worker process sends to its parent. Each struct lists its
// fields once, for both encoding and decoding.
#pragma once

#include <string>

#include "checkers/run_event.h"

namespace faultline::harness {

struct RunOutcome;
struct RunRecord;
struct SeedAnswer;
struct SeedReport;

std::string encode(const checkers::RunEvent& event);
std::string encode(const RunOutcome& outcome);
/// Omits the fields that the parent adds: the events, the set-up time and the worker's last output
/// on stderr.
std::string encode(const RunRecord& record);
std::string encode(const SeedReport& report);
std::string encode(const SeedAnswer& answer);

/// Requires: `text` was made by encode() from the same type.
void decode(const std::string& text, checkers::RunEvent& event);
void decode(const std::string& text, RunOutcome& outcome);
void decode(const std::string& text, RunRecord& record);
void decode(const std::string& text, SeedReport& report);
void decode(const std::string& text, SeedAnswer& answer);

}  // namespace faultline::harness
