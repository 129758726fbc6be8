// Proposes templates in which another member tells the records apart. Pure.
//
// Each member keeps the form of its value, because a program may validate it. The names only order
// the proposals, and runs choose among them.
#pragma once

#include "app/init/samples.h"

namespace faultline::harness {

/// Each template varies one member, except for one that varies all likely members. A member is
/// likely by its name, or because it is a text with a digit.
std::vector<std::string> id_variants(const Sample& sample, bool only_likely);

}  // namespace faultline::harness
