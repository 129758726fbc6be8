#include "app/servers/schema-registry/schema_registry.h"

#include <algorithm>
#include <functional>
#include "app/model/server_kind.h"
#include "app/records/json.h"
#include "base/text.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

HttpMessage registry_response(const JsonValue& body, unsigned status = 200) {
  return {.status = status,
          .headers = {{"content-type", "application/vnd.schemaregistry.v1+json"}},
          .body = plain_text_of(body)};
}

/// The first three digits of an error code are the HTTP status.
HttpMessage registry_error(unsigned code, const std::string& message) {
  return registry_response({{"error_code", code}, {"message", message}},
                           code < 1000 ? code : code / 100);
}

/// Splits a URL path into its non-empty segments and percent-decodes them.
std::vector<std::string> segments_of(const std::string& path) {
  std::vector<std::string> segments;
  for (const std::string_view segment : list_items(path, "/")) {
    if (!segment.empty()) segments.push_back(percent_decoded(segment));
  }
  return segments;
}

}  // namespace

// The comparison ignores whitespace and the order of members.
bool SchemaRegistry::Schema::operator==(const Schema& other) const {
  const auto normalized = [](const std::string& schema) {
    return parse_json(schema).is_discarded() ? schema : nlohmann::json::parse(schema).dump();
  };
  return type == other.type && references == other.references &&
         normalized(text) == normalized(other.text);
}

std::size_t SchemaRegistry::add(const std::string& subject_name, const std::string& type,
                                const std::string& text, const std::string& references) {
  const Schema schema{type, text, references};
  const auto index =
      static_cast<std::size_t>(std::ranges::find(schemas_, schema) - schemas_.begin());
  if (index == schemas_.size()) schemas_.push_back(schema);

  std::vector<std::size_t>& versions = subjects_[subject_name];
  if (std::ranges::count(versions, index) == 0) versions.push_back(index);
  return static_cast<std::size_t>(std::ranges::find(versions, index) - versions.begin()) + 1;
}

HttpMessage SchemaRegistry::respond(const HttpMessage& request) {
  const std::vector<std::string> path = segments_of(request.path());
  if (request.is_safe()) return get(path);

  const bool is_to_subject = request.method == "POST" && path.size() >= 2 && path[0] == "subjects";
  if (is_to_subject && (path.size() == 2 || path.back() == "versions"))
    return post(path[1], request.body, path.size() > 2);
  return registry_error(405,
                        "Faultline's schema registry only registers schemas and looks them up");
}

HttpMessage SchemaRegistry::get(std::span<const std::string> path) const {
  if (path.empty()) return registry_response(JsonValue::object());
  if (path[0] == "config") return registry_response({{"compatibilityLevel", "NONE"}});

  if (path.size() == 3 && path[0] == "schemas" && path[1] == "ids") {
    const std::size_t index = integer_value<std::size_t>(path[2]).value_or(0) - 1;
    for (const auto& [subject_name, versions] : subjects_) {
      const auto found = std::ranges::find(versions, index);
      if (found != versions.end())
        return version_of(subject_name, static_cast<std::size_t>(found - versions.begin()) + 1);
    }
    return registry_error(
        40403, "Schema " + path[2] +
                   " not found. --setup SUBJECT.avsc registers one, and the first gets the id 1");
  }
  if (path[0] != "subjects" || path.size() == 2 || path.size() > 4)
    return registry_error(404, "HTTP 404 Not Found");

  JsonValue list = JsonValue::array();
  if (path.size() == 1) {
    for (const auto& [subject_name, versions] : subjects_) list.push_back(subject_name);
    return registry_response(list);
  }

  if (!subjects_.contains(path[1]))
    return registry_error(40401, "Subject '" + path[1] + "' not found.");
  const std::size_t latest = subjects_.at(path[1]).size();
  for (std::size_t version = 1; version <= latest; ++version) list.push_back(version);
  if (path.size() == 3) return registry_response(list);

  const bool is_latest = path[3] == "latest" || path[3] == "-1";
  return version_of(path[1], is_latest ? latest : integer_value<std::size_t>(path[3]).value_or(0));
}

HttpMessage SchemaRegistry::post(const std::string& subject_name, const std::string& body,
                                 bool registers) {
  JsonValue json = parse_json(body);
  if (!json.is_object() || !json["schema"].is_string())
    return registry_error(42201, "Invalid schema");

  const Schema schema{json["schemaType"].is_string() ? plain_text_of(json["schemaType"]) : "AVRO",
                      plain_text_of(json["schema"]),
                      json["references"].is_array() ? plain_text_of(json["references"]) : "[]"};
  if (registers)
    return version_of(subject_name, add(subject_name, schema.type, schema.text, schema.references));
  if (!subjects_.contains(subject_name))
    return registry_error(40401, "Subject '" + subject_name + "' not found.");

  const std::vector<std::size_t>& versions = subjects_.at(subject_name);
  for (std::size_t version = 1; version <= versions.size(); ++version) {
    if (schemas_[versions[version - 1]] == schema) return version_of(subject_name, version);
  }
  return registry_error(40403, "Schema not found");
}

HttpMessage SchemaRegistry::version_of(const std::string& subject_name, std::size_t version) const {
  const std::vector<std::size_t>& versions = subjects_.at(subject_name);
  if (version == 0 || version > versions.size()) return registry_error(40402, "Version not found.");

  const Schema& schema = schemas_[versions[version - 1]];
  return registry_response({{"subject", subject_name},
                            {"version", version},
                            {"id", versions[version - 1] + 1},
                            {"schemaType", schema.type},
                            {"references", parse_json(schema.references)},
                            {"schema", schema.text}});
}

Serve SchemaRegistry::serve(const Run&, const Program& program, std::size_t) {
  return http_server(static_cast<std::uint16_t>(program.ready.port),
                     std::bind_front(&SchemaRegistry::respond, this));
}

std::string SchemaRegistry::load(const std::string& name, const std::string& text) {
  std::string type = "AVRO";
  if (name.ends_with(".json")) type = "JSON";
  if (name.ends_with(".proto")) type = "PROTOBUF";
  if (type != "PROTOBUF" && parse_json(text).is_discarded()) return "is no valid JSON";

  add(name.substr(0, name.rfind('.')), type, text);
  return {};
}

const ServerKind& schema_registry_kind() {
  static const ServerKind kind{
      .name = "schema-registry",
      .usual_address = ":8081$|registry",
      .make_built_in = [](const Program&,
                          const BuiltInServer* from_setup) -> std::shared_ptr<BuiltInServer> {
        return std::make_shared<SchemaRegistry>(
            from_setup != nullptr ? static_cast<const SchemaRegistry&>(*from_setup)
                                  : SchemaRegistry());
      },
      .setup_files = R"(\S+\.(avsc|proto|json))",
      .compose = {.images = {{"(cp-)?schema-registry|karapace"}}}};
  return kind;
}

}  // namespace faultline::harness
