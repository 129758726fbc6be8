#include "app/run/file_probes.h"

#include "app/records/text.h"
#include "base/random.h"

namespace faultline::harness {
namespace {

using sim::process::FileChange;

// Beyond this many files or calls in one run, changes are neither recorded nor held.
constexpr std::size_t file_entries_max = 100'000;
constexpr std::size_t row_bytes_max = 120;

const RequestKind& request_kind_of(const FileChange& change) {
  return *request_kinds::of_files[static_cast<std::size_t>(change.kind)];
}

}  // namespace

bool FileProbes::is_needed(const Expectation& expectation) {
  return !expectation.state_files || !expectation.state_files->empty();
}

std::vector<std::size_t> FileProbes::inputs_in(const FileChange& change) const {
  return seen_.outputs().identity.input_ids().distinct_in(path_of_(change.path) + " " +
                                                          change.bytes);
}

void FileProbes::add_evidence(const FileChange& change) {
  FileEvidence& file =
      seen_.files().changed_files.try_emplace(path_of_(change.path), now()).first->second;
  file.last = now();
  ++file.counts[&request_kind_of(change)];
  if (change.is_in_place) ++file.writes_in_place;
  file.has_input = file.has_input || !inputs_in(change).empty();
}

bool FileProbes::holds(const FileChange& change) {
  const bool is_at_work =
      (!seen_.inputs().input.empty() || seen_.inputs().input_ended) && seen_.run().ended == Time{};
  if (!is_at_work ||
      seen_.files().changed_files.size() + seen_.files().file_calls.size() >= file_entries_max)
    return false;
  if (expectation_.state_files)
    return expectation_.state_files->contains(shape_of_file(path_of_(change.path)));

  add_evidence(change);
  return false;
}

Result<Duration> FileProbes::before(const FileChange& change) {
  const RequestKind& kind = request_kind_of(change);
  const std::string path = path_of_(change.path);
  const std::string shape = shape_of_file(path);
  const std::uint64_t earlier =
      seen_.files().file_calls.empty() ? 0 : seen_.files().file_calls.back().fingerprint;
  call_ = &seen_.files().file_calls.emplace_back(FileCall{
      .start = interceptor_.start,
      .kind = &kind,
      .path = path,
      .size = change.size,
      .inputs = inputs_in(change),
      .before = {.at = now()},
      .fingerprint = hash_text(shape, hash_text(kind.before.name, earlier + interceptor_.start))});

  // A thread dump needs the other threads and the signal handlers, which reach() would hold too.
  if (const auto& hold_until = interceptor_.shared.hold_until) {
    const Reached reached{.at = now(), .occurrence = call_->fingerprint};
    const auto until = hold_until(kind.before, reached, seen_.processes().starts[call_->start]);
    if (until > now()) return *until - now();
  }

  const std::string noun(kind.before.name.substr(kind.before.name.rfind(' ') + 1));
  RequestContext context = interceptor_.context_of(
      kind, "",
      interceptor_.add_row(noun + " " + one_line(shape, row_bytes_max), {&kind, local_files}));
  context.path = shape + " | ";
  call_->before = TRY(interceptor_.reach(kind.before, local_files_id, std::move(context)));
  return Duration{};
}

Result<> FileProbes::after(bool has_succeeded) {
  FileCall& call = *call_;
  call.has_taken_effect = has_succeeded;
  call.after = TRY(interceptor_.reach(call.kind->after, local_files_id, call.before.context));
  call.has_returned = true;
  seen_.wire().add_moment(call.kind->before, local_files, call.before);
  seen_.wire().add_moment(call.kind->after, local_files, call.after);
  return {};
}

}  // namespace faultline::harness
