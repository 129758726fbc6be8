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
  constexpr RequestKind(Purpose its_purpose, std::string_view before_name,
                        std::string_view after_name)
      : purpose(its_purpose),
        before{before_name, "a program is about to send this request", true, true},
        after{after_name, "a program is about to get the response to this request", true, true} {}

  bool has_probe(std::string_view name) const { return before.name == name || after.name == name; }

  Purpose purpose;
  Probe before;
  Probe after;
};

namespace request_kinds {
inline constexpr RequestKind sql_commit{Purpose::write, "before COMMIT", "after COMMIT"};
inline constexpr RequestKind sql_write{Purpose::write, "before SQL write", "after SQL write"};
inline constexpr RequestKind sql_read{Purpose::lookup, "before SQL read", "after SQL read"};
inline constexpr RequestKind redis_write{Purpose::write, "before Redis write", "after Redis write"};
inline constexpr RequestKind redis_read{Purpose::lookup, "before Redis read", "after Redis read"};
inline constexpr RequestKind http_write{Purpose::write, "before HTTP write", "after HTTP write"};
inline constexpr RequestKind http_read{Purpose::lookup, "before HTTP read", "after HTTP read"};
// S3's CompleteMultipartUpload, which commits the parts.
inline constexpr RequestKind upload_completion{Purpose::write, "before upload completion",
                                               "after upload completion"};
inline constexpr RequestKind mongo_commit{Purpose::write, "before MongoDB commit",
                                          "after MongoDB commit"};
inline constexpr RequestKind mongo_write{Purpose::write, "before MongoDB write",
                                         "after MongoDB write"};
inline constexpr RequestKind mongo_read{Purpose::lookup, "before MongoDB read",
                                        "after MongoDB read"};
inline constexpr RequestKind tcp{Purpose::write, "before TCP request", "after TCP request"};

// The requests to a queue in RabbitMQ, Redis or NATS. A message that the server pushes has only the
// second probe. A request without a response reaches that probe as soon as it has left.
inline constexpr RequestKind delivery{Purpose::fetch, "before delivery", "after delivery"};
inline constexpr RequestKind ack{Purpose::write, "before ack", "after ack"};
inline constexpr RequestKind publish{Purpose::write, "before publish", "after publish"};
inline constexpr RequestKind subscribe{Purpose::other, "before subscribe", "after subscribe"};
}  // namespace request_kinds

/// A process gets records of the program's own state, such as a changelog or a table of settings.
inline constexpr Probe restore_probe{"during restore",
                                     "a program is about to get records of a topic that is no "
                                     "input, and whose offsets it has never committed",
                                     true, true};

/// With this `form`, a lasting error hits only the writes to a server that name one input.
inline constexpr std::string_view one_record_form = "one-record";

/// The `error` of a fault at a write to MongoDB. The second one hits single documents.
inline constexpr std::string_view mongo_not_primary = "not_writable_primary";
inline constexpr std::string_view mongo_time_limit = "exceeded_time_limit";

using RequestKinds = std::span<const RequestKind* const>;

/// Returns the kinds above and those of the brokers, in order of importance.
std::vector<const RequestKind*> with_server_requests(RequestKinds of_brokers);
/// Returns the request kind that has a probe with this name, or nullptr if there is none.
const RequestKind* kind_with_probe(RequestKinds kinds, std::string_view name);

inline bool is_http(const RequestKind& kind) {
  return &kind == &request_kinds::http_write || &kind == &request_kinds::http_read ||
         &kind == &request_kinds::upload_completion;
}
/// Such a request makes the earlier writes of its transaction take effect.
inline bool is_commit(const RequestKind* kind) {
  return kind == &request_kinds::sql_commit || kind == &request_kinds::upload_completion ||
         kind == &request_kinds::mongo_commit;
}
inline bool can_refuse_record(const RequestKind& kind) {
  return &kind == &request_kinds::sql_write || &kind == &request_kinds::http_write ||
         &kind == &request_kinds::mongo_write;
}
inline bool is_of_queue(const RequestKind& kind) {
  return &kind == &request_kinds::delivery || &kind == &request_kinds::ack ||
         &kind == &request_kinds::publish || &kind == &request_kinds::subscribe;
}
inline bool is_sql(const RequestKind& kind) {
  return &kind == &request_kinds::sql_commit || &kind == &request_kinds::sql_write ||
         &kind == &request_kinds::sql_read;
}

}  // namespace faultline::harness
