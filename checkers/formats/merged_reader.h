// Merges the files of several clients of one run into one history, with the events in time order.
//
// All clients recorded their events with the same clock. If two events in different files have the
// same time, their order is unknown. A call is then put before a return, so that the operations
// overlap, as in Porcupine. If the order within the files does not allow that, the clock was too
// coarse, and the history is refused. It is also refused if two files have the same process,
// because their operations would seem to come from one client.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

struct NamedReader {
  std::string name;
  std::unique_ptr<EventReader> reader;
};

/// Requires: all readers are of one format.
/// The merged reader fails if an event lacks a time or a process, if time goes backwards within a
/// file, if simultaneous events cannot be ordered, if two files share a process, or if the headers
/// state different models.
std::unique_ptr<EventReader> make_merged_reader(std::vector<NamedReader> readers);

}  // namespace faultline::formats
