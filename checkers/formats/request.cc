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

bool Request::only_acknowledges(const Value& answer) const {
  if (answer.is_name())
    return argument_kind_ != ArgumentKind::name || answer.text().empty() || answer.text() == "ok" || answer.text() == "OK";
  return answer.is_nil() || answer.kind() == Kind::boolean || (answer.is_map() && argument_kind_ != ArgumentKind::map);
}

Result<> Request::check_answer(const Value& key, const Value& answer, const EventReader& reader) const {
  const auto differs = [&](std::string_view what, const std::string& asked, const Value& found) {
    return reader.error(found, fmt::format("the completion must repeat the {} of the invocation: expected {}, found {}", what,
                                           asked, plain_text(found)));
  };
  if (!key.is_nil() && plain_text(key) != key_) return differs("key", key_, key);
  if (argument_kind_ != ArgumentKind::none && !only_acknowledges(answer) && plain_text(answer) != argument_)
    return differs("value", argument_, answer);
  return {};
}

}  // namespace faultline::formats
