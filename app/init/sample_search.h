// Finds records in the fixtures, tests, documents and types of a project, and ranks them. Pure.
//
// A record is likely if the program's code has the names of its members, and if the input is named
// by its file or just before it. This only orders the attempts: a run decides.
#pragma once

#include <set>
#include <span>

#include "app/explain/settings.h"
#include "app/init/samples.h"

namespace faultline::harness {

/// Returns whether `init` has any use for the text of this file.
bool may_describe_input(const std::filesystem::path& file);

class SampleSearch {
 public:
  explicit SampleSearch(std::span<const ProjectText> files);

  /// `input` is an item of `reads`. The likeliest sample comes first.
  std::vector<Sample> samples_for(const std::string& input) const;

 private:
  struct Found {
    std::vector<Sample> forms;
    std::string before;  // The text that leads up to it.
    std::set<std::string> members;
    /// This names a type that no code is seen to decode. It counts only for an input of that name.
    std::string type{};
  };

  void add(const std::string& file, std::string record, std::string before, std::string type = {});

  std::set<std::string> words_of_code_;
  std::vector<Found> found_;
};

}  // namespace faultline::harness
