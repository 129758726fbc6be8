// Escapes text for HTML, SVG or XML. Names and values come from untrusted files, so all text passes
// through here.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace faultline::reports {

/// Escapes `text` for an element or a quoted attribute. Bytes that XML 1.0 forbids, or that are not
/// UTF-8, become U+FFFD.
std::string markup(std::string_view text);

/// Returns <tag>text</tag>, with `text` escaped.
std::string element(std::string_view tag, std::string_view text);

/// Formats `facts` as the terms and values of a <dl>.
std::string facts_html(std::span<const std::pair<std::string, std::string>> facts);

/// Truncates `text` to at most `bytes` bytes, and adds an ellipsis if anything was removed.
std::string shortened(std::string_view text, std::size_t bytes);

/// Returns the content of an SVG <text> for a name, in about `bytes` bytes. A long name keeps its
/// end, which usually tells it apart, and shows in full when pointed at.
std::string name_markup(std::string_view name, std::size_t bytes);

using Slots = std::map<std::string_view, std::string>;

/// Replaces each {{name}} in `pattern` with its slot, which must already be escaped. A section from
/// {{#name}} to {{/name}} is omitted if that slot is empty. Requires: every name has a slot.
std::string fill_slots(std::string_view pattern, const Slots& slots);

}  // namespace faultline::reports
