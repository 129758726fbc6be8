#include "app/init/api_documents.h"

#include <re2/re2.h>

#include <algorithm>
#include <ranges>

#include "app/project/compose_yaml.h"
#include "base/text.h"
#include "harness/campaign/project_files.h"
#include "harness/programs/channel.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

constexpr std::size_t routes_max = 60;

/// Returns null unless the text has one of these keys.
JsonValue api_document(const ProjectText& file, const std::string& keys) {
  if (is_source_file(file.path) || !RE2::PartialMatch(file.text, "(?m)(^|\")(" + keys + ")\"? *:"))
    return nullptr;
  if (JsonValue json = parse_json(file.text); json.is_object()) return json;
  return yaml_as_json(file.text);
}

/// Returns the value at a path of member names, and follows each reference on the way.
const JsonValue& at_path(const JsonValue& root, const JsonValue& value,
                         std::initializer_list<const char*> names) {
  const JsonValue* found = &resolved(root, value);
  for (const char* name : names) found = &resolved(root, member_or_null(*found, name));
  return *found;
}

void add_api_sample(const std::string& file, JsonValue body, const JsonValue& headers,
                    std::vector<Sample>& samples) {
  if (body.is_null() || !add_placeholder(body)) return;
  samples.push_back(
      {file,
       json_template(headers.empty() ? body : JsonValue{{"value", body}, {"headers", headers}})});
}

InputCandidate request_for(const JsonValue& root, const JsonValue& route,
                           const JsonValue& operation, const std::string& file, std::string url) {
  const JsonValue& media = at_path(root, operation, {"requestBody", "content", "application/json"});
  const JsonValue* schema = &member_or_null(media, "schema");
  JsonValue headers;
  for (const JsonValue* owner : {&route, &operation}) {
    for (const JsonValue& listed : member_or_null(*owner, "parameters")) {
      const JsonValue& parameter = resolved(root, listed);
      const JsonValue& place = member_or_null(parameter, "in");
      const JsonValue& form = parameter.contains("schema") ? parameter["schema"] : parameter;
      if (place == "body") schema = &form;
      if (member_or_null(parameter, "required") != true) continue;

      const std::string name = plain_text_of(member_or_null(parameter, "name"));
      const std::string value = plain_text_of(value_for_schema(root, form));
      if (place == "header") headers[name] = value;
      if (place == "query") url += (url.find('?') == url.npos ? "?" : "&") + name + "=" + value;
      if (const std::size_t at = url.find("/{" + name + "}"); place == "path" && at != url.npos)
        url.replace(at + 1, name.size() + 2, value);
    }
  }

  InputCandidate request{url};
  add_api_sample(file, member_or_null(media, "example"), headers, request.samples);
  for (const JsonValue& example : member_or_null(media, "examples"))
    add_api_sample(file, at_path(root, example, {"value"}), headers, request.samples);
  add_api_sample(file, value_for_schema(root, *schema), headers, request.samples);
  return request;
}

void add_paths_in(const std::string& text, const RE2& pattern, std::vector<std::string>& paths) {
  re2::StringPiece rest(text);
  for (std::string path; paths.size() < routes_max && RE2::FindAndConsume(&rest, pattern, &path);) {
    if (!path.empty() && !path.starts_with('/')) path.insert(0, "/");
    if (std::ranges::count(paths, path) == 0) paths.push_back(path);
  }
}

}  // namespace

std::vector<InputCandidate> routes_in_open_api(const ProjectText& document,
                                               const std::string& origin) {
  const JsonValue root = api_document(document, "openapi|swagger");
  const JsonValue& servers = member_or_null(root, "servers");
  const JsonValue& stated =
      servers.empty() ? member_or_null(root, "basePath") : member_or_null(servers.front(), "url");
  std::string base = stated.is_string() ? plain_text_of(stated) : "";
  RE2::GlobalReplace(&base, "^.*://[^/]*|/$", "");
  if (!RE2::FullMatch(base, R"((/[\w.-]+)*)")) base.clear();

  std::vector<InputCandidate> routes;
  for (const bool has_parameter : {false, true}) {
    for (const std::string method : {"post", "put", "patch"}) {
      for (const auto& [path, route] : member_or_null(root, "paths").items()) {
        if (!route.contains(method) || (path.find('{') != std::string::npos) != has_parameter ||
            routes.size() == routes_max)
          continue;
        routes.push_back(request_for(
            root, route, route[method], document.path,
            (method == "post" ? "" : in_capitals(method) + " ") + origin + base + path));
      }
    }
  }
  std::erase_if(routes,
                [](const InputCandidate& one) { return !parse_url(IoChannel(one.channel).text); });
  return routes;
}

std::vector<Sample> messages_in_async_api(const ProjectText& document, const std::string& input) {
  const JsonValue root = api_document(document, "asyncapi");
  std::vector<Sample> samples;
  const auto add_message = [&](const JsonValue& message) {
    const JsonValue headers = value_for_schema(root, at_path(root, message, {"headers"}));
    for (const JsonValue& example : at_path(root, message, {"examples"}))
      add_api_sample(document.path, member_or_null(example, "payload"),
                     example.contains("headers") ? example["headers"] : headers, samples);
    add_api_sample(document.path, value_for_schema(root, at_path(root, message, {"payload"})),
                   headers, samples);
  };

  for (const auto& [key, channel] : member_or_null(root, "channels").items()) {
    const JsonValue& stated = at_path(root, channel, {"address"});
    std::string address = RE2::QuoteMeta(stated.is_string() ? plain_text_of(stated) : key);
    RE2::GlobalReplace(&address, R"(\\\{\w+\\\})", ".+");
    if (!RE2::FullMatch(input, "(.*[:/])?" + address) || samples.size() > routes_max) continue;

    for (const JsonValue& message : at_path(root, channel, {"messages"})) add_message(message);
    // Authors mix these two up, because version 2 names them from the client's side.
    for (const char* operation : {"publish", "subscribe"}) {
      add_message(at_path(root, channel, {operation, "message"}));
      for (const JsonValue& message : at_path(root, channel, {operation, "message", "oneOf"}))
        add_message(message);
    }
  }
  return samples;
}

std::vector<std::string> guess_routes(std::span<const ProjectText> files) {
  static const RE2 documented(
      R"((?:POST[\s|`*]+|(?:localhost|127\.0\.0\.1):\d+)(/[\w/.-]*)(?:[\s`"'|]|$))", RE2::Latin1);
  static const RE2 handled(
      R"re((?i)(?:[.@](?:post|route|handlefunc|handle)|@PostMapping)\b(?:\(\s*(?:\w+\s*=\s*)?["'`](?:POST )?([\w/.-]*)["'`]|\(\)|\s))re",
      RE2::Latin1);
  static const RE2 mounted(
      R"re((?i)(?:(?:RequestMapping|Controller|\.use|\.group|\.route|\.mount|prefix)\(\s*(?:\w+\s*=\s*)?|prefix\s*[=:]\s*)["'`]([\w/.-]*\w)/?["'`])re",
      RE2::Latin1);
  std::vector<std::string> paths;
  std::vector<std::string> ends;
  std::vector<std::string> prefixes{""};
  for (const ProjectText& file : files) {
    add_paths_in(file.text, documented, paths);
    if (!is_source_file(file.path) || is_test_file(file.path)) continue;
    add_paths_in(file.text, handled, ends);
    add_paths_in(file.text, mounted, prefixes);
  }

  for (const std::string& outer : prefixes) {
    for (const std::string& inner : prefixes) {
      for (const std::string& end : ends) {
        const std::string path = outer + inner + end;
        if (paths.size() < 3 * routes_max && !path.empty() && std::ranges::count(paths, path) == 0)
          paths.push_back(path);
      }
    }
  }
  return paths;
}

}  // namespace faultline::harness
