// Opens the files of a history, and detects their format and workload.
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/formats/workload.h"
#include "cli/histories/packed_history.h"

namespace faultline::cli {

class HistoryInput {
 public:
  /// Opens `paths` ("-" is stdin). Several files belong to the clients of one run, and are read as
  /// one history. If `format` is unset, it is detected from the files. A report of `check` stands
  /// for the files that it contains. `packer` gets all that is read, and must outlive the result.
  ///
  /// Errors: not_found; malformed if a file is empty or has no known format, or if the files have
  /// different formats.
  static Result<std::unique_ptr<HistoryInput>> open(std::span<const std::string> paths,
                                                    std::optional<formats::Format> format,
                                                    HistoryPacker* packer = nullptr);

  /// Returns a name such as "history.jsonl", "stdin" or "a.jsonl and 2 more".
  const std::string& name() const { return name_; }
  std::vector<std::string> file_names() const;
  formats::Format format() const { return format_; }
  formats::EventReader& reader() { return *reader_; }
  std::uint64_t size_bytes() const { return size_; }  // Returns 0 if the size is unknown.
  std::uint64_t bytes_read() const;

  /// Guesses the history's workload, and gives the reason. If the workload cannot be detected, the
  /// error message ends with `fix`.
  Result<formats::Guess> guess_workload(std::string_view fix) const;
  /// Returns whether this is the single file of a run, which states its own guarantees.
  bool states_guarantees() const;

  /// Errors: the history clearly has a workload that no checker here supports.
  Result<> check_supported() const;

 private:
  struct CloseFile {
    void operator()(std::FILE* file) const {
      if (file != stdin) std::fclose(file);
    }
  };
  struct Part {
    std::unique_ptr<std::FILE, CloseFile> file;
    std::unique_ptr<formats::TextInput> input;
  };

  HistoryInput() = default;
  Result<> add(const std::string& path);
  Result<> add_report(formats::TextInput& page);
  Result<Part> open_part(std::FILE* file, const std::string& name);
  void add_part(Part part);
  formats::Guess guess_of(const Part& part) const;
  Result<formats::Format> format_of(const formats::TextInput& input) const;

  HistoryPacker* packer_ = nullptr;
  std::string name_;
  formats::Format format_ = formats::Format::jsonl;
  std::vector<Part> parts_;
  std::uint64_t size_ = 0;
  std::unique_ptr<formats::EventReader> reader_;
};

}  // namespace faultline::cli
