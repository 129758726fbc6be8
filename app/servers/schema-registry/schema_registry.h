// SchemaRegistry implements the subset of Confluent's Schema Registry REST API that serializers
// use. It does no I/O.
//
// It stores schemas of any type and numbers them from 1. It does not check compatibility, so
// /config reports the level NONE.
#pragma once

#include <span>
#include "app/dependencies/built_in.h"
#include "app/protocols/http_reader.h"

namespace faultline::harness {

class SchemaRegistry final : public BuiltInServer {
 public:
  Serve serve(const Run& run, const Program& program, std::size_t index) override;
  /// The name of a file such as "orders-value.avsc" gives the subject.
  std::string load(const std::string& name, const std::string& text) override;

  HttpMessage respond(const HttpMessage& request);

  /// `type` is AVRO, PROTOBUF or JSON. `references` is a JSON array. Returns: the schema's version
  /// in the subject.
  std::size_t add(const std::string& subject_name, const std::string& type, const std::string& text,
                  const std::string& references = "[]");

 private:
  struct Schema {
    std::string type;
    std::string text;
    std::string references;

    bool operator==(const Schema& other) const;
  };

  HttpMessage get(std::span<const std::string> path) const;
  HttpMessage post(const std::string& subject_name, const std::string& body, bool registers);
  HttpMessage version_of(const std::string& subject_name, std::size_t version) const;

  std::vector<Schema> schemas_;  // The id is the index plus 1.
  /// For each subject, the schema index of each version.
  std::map<std::string, std::vector<std::size_t>> subjects_;
};

}  // namespace faultline::harness
