// Makes fields of a plausible request odd, as far as its message table allows: null, empty,
// unknown, zero, negative, repeated or truncated. These functions are pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/systems/kafka/odd/plausible.h"

namespace faultline::harness::odd {

struct Oddity {
  std::string path;  // Such as "topics.name". In a list, it leads to the first entry.
  std::string how;   // Such as "null" or "-1". It does not depend on the names of a run.
  script::Value value;
};

/// Returns all oddities that fit the request. Those of one field are adjacent, and precede those of
/// the fields inside it.
std::vector<Oddity> oddities_of(const Request& plausible, const script::Variables& variables);

/// Picks oddities of one, two or three fields, in the order of `all`.
std::vector<Oddity> sample_oddities(const std::vector<Oddity>& all, RandomStream& random);

/// Applies the oddities in order, except those inside a field that has become null or empty.
Request with_oddities(Request request, std::span<const Oddity> oddities);

/// Returns whether a correct broker responds soon, and changes only what belongs to the client
/// whose names begin with `name`. A null or a zero often means everything, or the first server.
bool is_harmless(const Request& request, std::string_view name, bool is_sole_broker);

}  // namespace faultline::harness::odd
