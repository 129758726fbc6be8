// Happening: something worth knowing of the system on trial, as its operator would have noted it: a process started, a broker was
// fenced, a partition has another leader. Histories say what clients saw; happenings say what the system did meanwhile. They help
// to understand a finding, and no verdict depends on them.
#pragma once

#include <string>

#include "base/time.h"
#include "checkers/subject.h"

namespace faultline::checkers {

struct Happening {
  Time at{};
  std::string who;         // "broker-1"; empty: the trial as a whole
  std::string what;        // "quorum.leader_changed term=3 leader=2 leads=1"
  Subject subject{};       // the partition that it concerns, if it is a single one
  bool fault = false;      // it was done to the system on purpose
  bool milestone = false;  // one of the few that a picture shows: another leader or in-sync set, a log that was cut, an error

  bool operator==(const Happening&) const = default;
};

}  // namespace faultline::checkers
