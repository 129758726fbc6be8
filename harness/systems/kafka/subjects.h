// The kinds of subjects of Kafka's events. A subject without a name stands for all subjects of its
// kind.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/run/event_log.h"

namespace faultline::harness {

inline std::string broker_called(std::int32_t id) { return "broker-" + std::to_string(id); }

namespace about {

inline Subject partition(std::string name = {}) { return {"partition", std::move(name)}; }
inline Subject group(std::string name = {}) { return {"group", std::move(name)}; }
/// The subject's name is the transactional id. In a run, that id is the client's name.
inline Subject transaction(std::string id = {}) { return {"transaction", std::move(id)}; }
inline Subject registration(std::string broker = {}) { return {"registration", std::move(broker)}; }
inline Subject quorum() { return {"quorum", std::string()}; }
/// Returns the subject for a coordinator as a whole, as opposed to one of its groups or
/// transactions. Its name is that of its log.
inline Subject coordinator(std::string log = {}) { return {"coordinator", std::move(log)}; }
inline Subject coordinator_log() { return {"coordinator-log", std::string()}; }

/// Returns the subjects of an event about a partition's log.
inline std::vector<Subject> log_of(std::string_view name) {
  std::vector<Subject> subjects{partition(std::string(name))};
  if (name.starts_with("__")) subjects.push_back(coordinator_log());
  return subjects;
}

}  // namespace about
}  // namespace faultline::harness
