// The part of AppTrace about the program's local files (run/file_probes.h), and the pure rule that
// says which of them are its state.
//
// The first baseline only collects evidence. In all later runs, each change of a state file is a
// request with two probes. Other files, such as logs and caches, never hold the program up.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "app/trace/wire_trace.h"

namespace faultline::harness {

/// The server of the moments at files. The node of a real server has a number.
inline constexpr const char* local_files = "files";
inline constexpr std::int32_t local_files_id = -2;

/// How the program has changed one file since its input began.
struct FileEvidence {
  Time first{};
  Time last{};
  std::map<const RequestKind*, std::size_t> counts{};
  std::size_t writes_in_place = 0;  // See FileChange.
  bool has_input = false;           // Its name or its content has the id of an input.
};

/// One change or sync of a state file.
struct FileCall {
  std::size_t start = 0;  // An index into ProcessTrace::starts.
  const RequestKind* kind = nullptr;
  std::string path{};      // If the file is below the program's directory, this is relative.
  std::uint64_t size = 0;  // The bytes that a write has, or that a truncation leaves.
  std::vector<std::size_t> inputs{};  // Those whose ids are in its bytes or in the path.
  Reached before{};
  Reached after{};
  bool has_taken_effect = false;
  bool has_returned = false;
  /// A hash of the kinds and shapes of all calls up to this one. Many lines of a program make calls
  /// that look alike, so a replay for a stack trace finds the call by this, and not by a count.
  std::uint64_t fingerprint = 0;
};

struct FileTrace {
  // Only the first baseline has these two.
  std::map<std::string, FileEvidence> changed_files;
  std::set<std::string> read_files;  // The program or an output command has read them, or tried to.

  std::deque<FileCall> file_calls;
};

/// Returns the path with a star for each word that may be a counter or an id: "spool/order-*.json".
std::string shape_of_file(std::string_view path);

/// Returns the shapes of the files that change with the work, and whose content matters later.
std::set<std::string> state_files_in(const FileTrace& first_baseline);

}  // namespace faultline::harness
