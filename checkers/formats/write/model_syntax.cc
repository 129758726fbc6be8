#include "checkers/formats/write/model_syntax.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checkers/formats/write/write_value.h"

namespace faultline::formats {
namespace {

namespace lin = linearizability;

std::string as_json(lin::Value value) { return value == lin::nil ? "null" : std::to_string(value); }

// A value may be any bytes, and an append may split a character. So each byte is one character.
std::string as_json(const std::string& bytes) {
  std::string text;
  for (const char letter : bytes) {
    const auto byte = static_cast<unsigned char>(letter);
    if (byte >= 0x80) text += static_cast<char>(0xc0 | byte >> 6);
    text += byte >= 0x80 ? static_cast<char>(byte & 0xbf) : letter;
  }
  std::string json;
  append_json_text(text, json);
  return json;
}

template <class T>
std::string as_json(const std::vector<T>& items) {
  std::string json;
  for (const T& item : items) json += (json.empty() ? "" : ",") + as_json(item);
  return "[" + json + "]";
}

// Key 0 has no name, as in a history with a single object.
std::string members_of(std::string_view f, lin::Key key, const std::string& value) {
  return fmt::format(R"("f":"{}",{}"value":{})", f,
                     key == 0 ? "" : fmt::format(R"("key":{},)", key), value);
}

template <class Enum>
std::string_view function_of(Enum kind, std::initializer_list<std::string_view> names) {
  return std::data(names)[static_cast<std::size_t>(kind)];
}

template <class Content>
std::string initial_text(const lin::Start<Content>& start, const UsedKeys& keys,
                         const Content& nothing, const std::string& name_of_key_0) {
  if (start.by_key.empty()) return start.of_all == nothing ? "" : as_json(start.of_all);
  std::vector<std::string> entries;
  for (const lin::Key key : keys) {
    if (start.of(key) != nothing)
      entries.push_back(as_json(key == 0 ? name_of_key_0 : std::to_string(key)) + ":" +
                        as_json(start.of(key)));
  }
  return entries.empty() ? "" : fmt::format("{{{}}}", fmt::join(entries, ","));
}

}  // namespace

std::string event_members(const lin::RegisterInput& input, const lin::RegisterOutput* output) {
  if (input.kind == lin::RegisterInput::Kind::read)
    return members_of("read", input.key, as_json(output != nullptr ? output->value : lin::nil));
  if (input.kind == lin::RegisterInput::Kind::write)
    return members_of("write", input.key, as_json(input.value));
  const bool is_refused = output != nullptr && !output->succeeded;
  return members_of("cas", input.key,
                    is_refused ? "false" : as_json(std::vector{input.expected, input.value}));
}

std::string event_members(const lin::MultiRegisterInput& input,
                          const lin::MultiRegisterOutput* output) {
  // The reader refuses this, as it should a result of the wrong length.
  if (output != nullptr && output->values.size() != input.accesses.size())
    return members_of("txn", 0, "null");
  std::vector<std::string> parts;
  for (const auto& [writes, key, value] : input.accesses) {
    const lin::Value result = output != nullptr ? output->values[parts.size()] : lin::nil;
    parts.push_back(fmt::format(R"(["{}",{},{}])", writes ? "write" : "read", key,
                                as_json(writes ? value : result)));
  }
  return members_of("txn", 0, fmt::format("[{}]", fmt::join(parts, ",")));
}

std::string event_members(const lin::KvInput& input, const lin::KvOutput* output) {
  if (input.kind == lin::KvInput::Kind::get)
    return members_of("get", input.key, output != nullptr ? as_json(output->value) : "null");
  return members_of(function_of(input.kind, {"get", "put", "append"}), input.key,
                    as_json(input.value));
}

std::string event_members(const lin::MutexInput& input, const lin::MutexOutput* output) {
  return members_of(function_of(input.kind, {"acquire", "release"}), input.key,
                    output != nullptr && !output->granted ? "false" : "null") +
         fmt::format(R"(,"owner":{})", input.owner);
}

std::string event_members(const lin::SetInput& input, const lin::SetOutput* output) {
  if (input.kind == lin::SetInput::Kind::read)
    return members_of("read", input.key, output != nullptr ? as_json(output->elements) : "null");
  std::string value = as_json(input.element);
  if (output != nullptr && output->result != lin::SetOutput::Reply::not_told)
    value = output->result == lin::SetOutput::Reply::yes ? "true" : "false";
  return members_of(function_of(input.kind, {"add", "remove", "contains"}), input.key, value);
}

std::string event_members(const lin::QueueInput& input, const lin::QueueOutput* output) {
  if (input.kind == lin::QueueInput::Kind::put)
    return members_of("put", input.key, as_json(input.value));
  return members_of("take", input.key, as_json(output != nullptr ? output->value : lin::nil));
}

std::string event_members(const lin::LogInput& input, const lin::LogOutput* output) {
  if (input.kind == lin::LogInput::Kind::append) {
    const bool has_offset = output != nullptr && output->offset != checkers::no_offset;
    return members_of(
        "append", input.key,
        has_offset ? as_json(std::vector{output->offset, input.value}) : as_json(input.value));
  }
  if (output == nullptr) return members_of("read", input.key, as_json(input.from));
  return members_of("read", input.key, as_json(output->values)) +
         (output->to_end ? "" : R"(,"partial":true)");
}

std::string event_members(const lin::ZnodeInput& input, const lin::ZnodeOutput* output) {
  std::vector<std::string> value;
  const lin::Value data = output != nullptr ? output->data : input.data;
  const std::int32_t version = output != nullptr ? output->version : input.version;
  if (data != lin::nil) value.push_back(R"("data":)" + as_json(data));
  if (version >= 0) value.push_back(R"("version":)" + as_json(version));
  if (output == nullptr && input.sequential) value.emplace_back(R"("sequential":true)");

  std::string error;
  if (output != nullptr) {
    if (!output->path.empty()) value.push_back(R"("path":)" + as_json(output->path));
    if (!output->names.empty()) value.push_back(R"("names":)" + as_json(output->names));
    error = function_of(output->error, {"", "no-node", "node-exists", "not-empty", "bad-version"});
  }
  return fmt::format(
      R"("f":"{}","key":{},"value":{{{}}}{})",
      function_of(input.kind, {"create", "delete", "set", "get", "exists", "children"}),
      as_json(input.path), fmt::join(value, ","),
      error.empty() ? "" : R"(,"error":)" + as_json(error));
}

ModelSyntax syntax_of(const lin::Register& model, const UsedKeys& keys) {
  return {"register", initial_text(model.start, keys, lin::nil, "")};
}
ModelSyntax syntax_of(const lin::MultiRegister& model, const UsedKeys& keys) {
  return {"multi-register", initial_text(model.start, keys, lin::nil, "0")};
}
ModelSyntax syntax_of(const lin::Kv& model, const UsedKeys& keys) {
  return {"kv", initial_text(model.start, keys, std::string(), "")};
}
ModelSyntax syntax_of(const lin::Mutex& model, const UsedKeys&) {
  return {model.check_owner ? "owned-mutex" : "mutex"};
}
ModelSyntax syntax_of(const lin::Set&, const UsedKeys&) { return {"linearizable-set"}; }
ModelSyntax syntax_of(const lin::Queue&, const UsedKeys&) { return {"linearizable-queue"}; }
ModelSyntax syntax_of(const lin::Stack&, const UsedKeys&) { return {"stack"}; }
ModelSyntax syntax_of(const lin::Log&, const UsedKeys&) { return {"log"}; }
ModelSyntax syntax_of(const lin::Znodes&, const UsedKeys&) { return {"znodes"}; }

}  // namespace faultline::formats
