// Separates what a call does from the values with which it does that. Pure.
#pragma once

#include "app/trace/trace.h"

namespace faultline::harness {

/// Returns the words of `text` in lower case. A word has letters, digits, '-' and '_'.
std::vector<std::string> words_in(std::string_view text);

/// Returns the part of a call that says where it writes, without its values: "insert into
/// invoices".
std::string statement_of(const ServerCall& call);

}  // namespace faultline::harness
