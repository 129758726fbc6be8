// Makes records from the types that a program declares: structs of Go with JSON tags, records and
// classes of Java, annotated classes of Python, and interfaces of TypeScript. Pure.
//
// A program in a typed language often takes a missing member as empty, and so never complains.
#pragma once

#include <span>

#include "app/explain/settings.h"
#include "app/init/samples.h"

namespace faultline::harness {

struct TypedRecord {
  std::string file;
  std::string name;
  JsonValue record;
  std::string uses{};  // The code around the places that decode or receive this type.
};

/// The types that have such a place come first.
std::vector<TypedRecord> typed_records(std::span<const ProjectText> files);

}  // namespace faultline::harness
