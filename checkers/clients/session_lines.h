// The lines of a history file that belong to ZooKeeper's sessions: requests, responses, watch
// events, writes under a lock, and the servers' transactions (docs/reference/history-format.md).
#pragma once

#include <map>
#include <vector>

#include "checkers/clients/history_json.h"
#include "checkers/clients/run_history.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::coordination {

/// Maps what the header says about the sessions, which is all but their events.
void list_fields(const JsonFields& json, History& history);

/// The lines keep their meaning if they are sorted by time with a stable sort.
std::vector<checkers::EventLine> session_lines(const History& history, checkers::HistoryJson& json);

class SessionReader {
 public:
  /// `history` has the sessions of the header. Both arguments must outlive the reader.
  SessionReader(History& history, checkers::HistoryJson& json) : history_(history), json_(json) {}

  /// Requires: the event has a time. Errors: malformed, with the position.
  Result<> add(const formats::Event& event, const formats::EventReader& reader);
  /// Treats the requests that are still open as unanswered.
  void finish();

 private:
  std::string add_to_session(const formats::Event& event, std::size_t index, Step step);

  History& history_;
  checkers::HistoryJson& json_;
  std::map<std::pair<std::size_t, std::int64_t>, Step> open_;  // By session and request.
};

}  // namespace faultline::coordination
