// Derives bad records from the user's input. Pure.
//
//   tombstone         no value
//   empty             a value of no bytes
//   malformed         the first half of the value, and a byte that is not UTF-8
//   missing /NAME     a JSON object without that member
//   mistyped /NAME    that member has another type
//   unknown-schema    the id in the header of a schema registry's format belongs to no schema
//   too-large         a broker just accepts it, and so will not accept a larger output
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/client/record.h"

namespace faultline::harness {

inline constexpr std::string_view too_large_form = "too-large";

/// Returns the forms that apply to a value like this one. Of the forms with a member, the one that
/// is most likely to matter comes first.
std::vector<std::string> bad_forms_of(std::string_view value);
bool is_bad_form(std::string_view form);
/// Returns false if no program could take the damaged copy of `value` for an update of its key.
bool may_change_state(std::string_view value, std::string_view form);

/// Returns: the damaged copy, or nothing if the form does not apply to this record.
std::optional<client::ProducerRecord> damaged(client::ProducerRecord record, std::string_view form);

}  // namespace faultline::harness
