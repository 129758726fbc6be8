// SchemaRegistry: the part of the REST API of Confluent's Schema Registry that serializers use.
// Pure.
//
// It stores schemas of any type, and numbers them from 1. It checks no compatibility, and says so
// at /config.
#pragma once

#include <optional>
#include <span>
#include "harness/programs/application/protocols/http_reader.h"

namespace faultline::harness {

class SchemaRegistry {
 public:
  HttpMessage respond(const HttpMessage& request);

  /// `type` is AVRO, PROTOBUF or JSON. `references` is a JSON array. Returns: the schema's version
  /// in the subject.
  std::size_t add(const std::string& subject, const std::string& type, const std::string& text,
                  const std::string& references = "[]");

 private:
  struct Schema {
    std::string type;
    std::string text;
    std::string references;

    bool operator==(const Schema& other) const;
  };

  HttpMessage get(std::span<const std::string> path) const;
  HttpMessage post(const std::string& subject, const std::string& body, bool registers);
  HttpMessage version_of(const std::string& subject, std::size_t version) const;

  std::vector<Schema> schemas_;  // The id is the index plus 1.
  /// For each subject, the schema index of each version.
  std::map<std::string, std::vector<std::size_t>> subjects_;
};

}  // namespace faultline::harness
