// Makes an input template from an Avro schema, a JSON Schema or a sample record. The members that
// identify a record get placeholders, so that the records differ and can be followed.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace faultline::harness {

struct Sample {
  std::filesystem::path file;
  std::string input_template;  // As for --input-template.
  /// The record has the header of Confluent's serializers, with the schema's id 1.
  bool needs_registry = false;
};

/// Returns the forms of a record that the file describes, or none if it is no such file. An Avro
/// schema gives a record for the registry, a bare one and one in JSON. Markdown gives its first
/// blocks of JSON. Pure.
std::vector<Sample> samples_in(const std::filesystem::path& file, std::string_view text);

/// Returns the files that may describe the records of `input`, the likeliest first. This only
/// orders the attempts: a run decides.
std::vector<std::filesystem::path> sample_files_for(
    const std::string& input, const std::vector<std::filesystem::path>& files);

}  // namespace faultline::harness
