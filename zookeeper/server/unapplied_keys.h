// The keys of Apache ZooKeeper 3.9 that the server does not apply, from zoo.cfg and from the system
// properties without their prefix "zookeeper.". Each is either harmless without effect, or refused.
// A key that restricts access or promises durability is refused, unless its value asks for nothing.
// tests/interop/keys compares the rows with ZooKeeper's sources.
#pragma once

#include <span>

#include "base/settings/foreign_keys.h"

namespace faultline::zookeeper {

std::span<const ForeignKeys> unapplied_keys();

}  // namespace faultline::zookeeper
