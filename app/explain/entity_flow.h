// Follows an entity, such as an order, through all services and servers of a run. Pure.
//
// Faultline knows no schema. An entity is an id, and its steps are the requests, responses and
// messages that contain that id, with the commits of their transactions.
#pragma once

#include "app/trace/server_log.h"

namespace faultline::harness {

struct FlowStep {
  Transfer transfer;
  Duration held{};  // For so long a fault has kept it from its server.
  bool is_of_client = false;
  const FlowStep* commit = nullptr;  // That of its transaction.

  /// Returns when it has reached its receiver.
  Time at() const;
  /// Returns text such as "no response", or an empty string.
  std::string problem() const;
  /// Equal steps of different entities and instances have the same name.
  std::string name() const;
};

/// In the order of their times.
using Flow = std::vector<const FlowStep*>;
using EntityIds = std::vector<std::string>;

/// Such a word is unlikely to be an amount, or a part of another word.
bool is_distinctive(std::string_view word);

class SystemSteps {
 public:
  /// Requires: `traces` are those of one run, and outlive this object.
  explicit SystemSteps(std::vector<const AppTrace*> traces);
  SystemSteps(const SystemSteps&) = delete;
  SystemSteps& operator=(const SystemSteps&) = delete;

  const Flow& all() const { return all_; }
  /// Returns the words of the text that identify something in this run. There may be none.
  EntityIds ids_in(std::string_view text) const;
  Flow flow_of(const EntityIds& ids) const;
  /// Adds the ends of the processes that took part.
  reports::Sequence sequence_of(std::string title, const Flow& flow, const EntityIds& ids) const;

 private:
  void add_calls(const AppTrace& trace);

  const std::vector<const AppTrace*> traces_;
  std::deque<FlowStep> steps_;
  Flow all_;
};

}  // namespace faultline::harness
