// Defines the moments at which a fault can target an application. These are before and after each
// kind of request, in any protocol.
//
//   "before COMMIT"   the program has written the request, and its last byte has not left the
//                     machine
//   "after COMMIT"    the server has carried it out. The response has come back, and the program
//                     has not seen it
//
// The program is the `actor` of both probes, and the server is their `subject`.
#pragma once

#include <span>
#include <vector>
#include "base/probe.h"

namespace faultline::harness {

enum class Purpose : std::uint8_t {
  other,
  fetch,   // The program gets its input.
  lookup,  // The program reads other data.
  write,   // The program writes or commits its output, or commits its input.
};

struct RequestKind {
  /// The family says how a request is made to fail, and which faults apply to it.
  enum class Family : std::uint8_t { other, sql, http, queue, document, file };

  constexpr RequestKind(Purpose its_purpose, std::string_view before_name,
                        std::string_view after_name, Family its_family = Family::other,
                        bool commits = false)
      : purpose(its_purpose),
        family(its_family),
        is_commit(commits),
        before{before_name, "a program is about to send this request", true, true},
        after{after_name, "a program is about to get the response to this request", true, true} {}

  bool has_probe(std::string_view name) const { return before.name == name || after.name == name; }

  Purpose purpose;
  Family family;
  bool is_commit;  // It makes the earlier writes of its transaction take effect.
  Probe before;
  Probe after;
};

namespace request_kinds {
using enum RequestKind::Family;

// Several servers have these. The others are in their servers' folders.
inline constexpr RequestKind sql_commit{Purpose::write, "before COMMIT", "after COMMIT", sql, true};
inline constexpr RequestKind sql_write{Purpose::write, "before SQL write", "after SQL write", sql};
inline constexpr RequestKind sql_read{Purpose::lookup, "before SQL read", "after SQL read", sql};
inline constexpr RequestKind http_write{Purpose::write, "before HTTP write", "after HTTP write",
                                        http};
inline constexpr RequestKind http_read{Purpose::lookup, "before HTTP read", "after HTTP read",
                                       http};
inline constexpr RequestKind tcp{Purpose::write, "before TCP request", "after TCP request"};
// Any request that has no other kind, such as a login, a BEGIN or a heartbeat.
inline constexpr RequestKind other_request{Purpose::other, "before request", "after request"};

// A message that a queue pushes has only the second probe. A request without a response reaches
// that probe as soon as it has left.
inline constexpr RequestKind delivery{Purpose::fetch, "before delivery", "after delivery", queue};
inline constexpr RequestKind ack{Purpose::write, "before ack", "after ack", queue};
inline constexpr RequestKind publish{Purpose::write, "before publish", "after publish", queue};
inline constexpr RequestKind subscribe{Purpose::other, "before subscribe", "after subscribe",
                                       queue};

// The system calls on the program's state files (trace/file_trace.h). Only kills apply to them.
constexpr RequestKind on_file(std::string_view before, std::string_view after) {
  RequestKind kind{Purpose::other, before, after, file};
  kind.before = {before, "a program is about to do this to a file with its state", true};
  kind.after = {after, "a program has just done this to a file with its state", true};
  return kind;
}
inline constexpr RequestKind file_removal = on_file("before file removal", "after file removal");
inline constexpr RequestKind file_rename = on_file("before file rename", "after file rename");
inline constexpr RequestKind file_truncation =
    on_file("before file truncation", "after file truncation");
inline constexpr RequestKind file_write = on_file("before file write", "after file write");
inline constexpr RequestKind file_creation = on_file("before file creation", "after file creation");
inline constexpr RequestKind file_sync = on_file("before file sync", "after file sync");
/// These have the order of FileChange::Kind.
inline constexpr const RequestKind* of_files[] = {&file_removal, &file_rename,   &file_truncation,
                                                  &file_write,   &file_creation, &file_sync};

}  // namespace request_kinds

/// A process gets records of the program's own state, such as a changelog or a table of settings.
inline constexpr Probe restore_probe{"during restore",
                                     "a program is about to get records of a topic that is no "
                                     "input, and whose offsets it has never committed",
                                     true, true};

/// This probe ends a `pause` that names it in `release_when`.
inline constexpr Probe takeover_probe{
    "takeover", "an instance has made the write before which another one is paused", true};

/// With this `form`, a lasting error hits only the writes to a server that name one input.
inline constexpr std::string_view one_record_form = "one-record";

/// With this `form`, an added instance is killed for good before it first asks for input.
inline constexpr std::string_view short_lived_form = "short-lived";

using RequestKinds = std::span<const RequestKind* const>;

inline bool is_http(const RequestKind& kind) { return kind.family == RequestKind::Family::http; }
inline bool is_sql(const RequestKind& kind) { return kind.family == RequestKind::Family::sql; }
inline bool is_of_file(const RequestKind& kind) { return kind.family == RequestKind::Family::file; }
inline bool is_of_queue(const RequestKind& kind) {
  return kind.family == RequestKind::Family::queue;
}
inline bool is_commit(const RequestKind* kind) { return kind != nullptr && kind->is_commit; }

}  // namespace faultline::harness
