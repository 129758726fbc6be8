// The keys of Kafka 4.4 and of its predecessors that the broker does not apply. Each is either
// harmless without effect, or refused. A key that restricts access or promises durability is
// refused, unless its value asks for nothing. tests/interop/keys compares the rows with Kafka's.
#pragma once

#include <span>

#include "base/settings/foreign_keys.h"

namespace faultline {

/// These rows also hold with the prefix of a listener.
std::span<const ForeignKeys> unapplied_broker_keys();
/// Returns the keys that the broker applies only without the prefix of a listener.
const ForeignKeys& unapplied_listener_keys();
/// Kafka 4 takes none of these from a client either, with any value.
std::span<const ForeignKeys> unapplied_topic_keys();

}  // namespace faultline
