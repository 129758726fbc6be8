// Writes the Kafka clusters of a Compose file into a draft. The first one gets the brokers of the
// test, with their input and all their faults. Each further one is a server of `with`.
#pragma once

#include "app/project/draft.h"

namespace faultline::harness {

/// Adds the lines and the notes for Draft::clusters.
void write_clusters(Draft& draft);

/// Gives the brokers to a further cluster. Returns whether the draft has one of that name.
bool give_brokers_to(const std::string& name, Draft& draft);

/// Notes that the program also reads from this server, if it is a further cluster.
void note_unfed_cluster(const std::string& name, Draft& draft);

}  // namespace faultline::harness
