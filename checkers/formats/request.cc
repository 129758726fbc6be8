#include "checkers/formats/request.h"

#include <fmt/format.h>

#include "checkers/formats/names.h"

namespace faultline::formats {

Request::Request(const Value& key, const Value* argument) : key_(plain_text(key)) {
  if (argument == nullptr) return;
  argument_ = plain_text(*argument);
  argument_kind_ = ArgumentKind::other;
  if (argument->is_name()) argument_kind_ = ArgumentKind::name;
  if (argument->is_map()) argument_kind_ = ArgumentKind::map;
}

/// Returns whether `result` is a plain acknowledgement, such as nil, true or "ok", rather than an
/// echo of the argument.
bool Request::only_acknowledges(const Value& result) const {
  if (result.is_name())
    return argument_kind_ != ArgumentKind::name || result.text().empty() || result.text() == "ok" ||
           result.text() == "OK";
  return result.is_nil() || result.kind() == Kind::boolean ||
         (result.is_map() && argument_kind_ != ArgumentKind::map);
}

Result<> Request::check_result(const Value& key, const Value& result,
                               const EventReader& reader) const {
  const auto differs = [&](std::string_view what, const std::string& asked, const Value& found) {
    return reader.error(
        found,
        fmt::format("the completion must repeat the {} of the invocation: expected {}, found {}",
                    what, asked, plain_text(found)));
  };
  if (!key.is_nil() && plain_text(key) != key_) return differs("key", key_, key);
  if (argument_kind_ != ArgumentKind::none && !only_acknowledges(result) &&
      plain_text(result) != argument_)
    return differs("value", argument_, result);
  return {};
}

}  // namespace faultline::formats
