// ErrorInjector makes a server give the errors of a failover on one connection. Pure.
//
// It replaces or adds requests so that the real server's state matches the error, and rewrites
// their responses. It lies between the server and the WireProtocol, which therefore sees what the
// program sees. It puts the server in no state that outlasts the connection, so the harness can
// still write the input and read the output.
#pragma once

#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

/// The faults that wait to give an error.
class DueErrors {
 public:
  virtual ~DueErrors() = default;

  /// Returns whether a request of this kind gets `error` now. A null kind fits any fault.
  /// Requires: the request can get that error, because the plan relies on these questions.
  virtual bool take(std::string_view error, const RequestKind* kind) = 0;
  /// The same for one of the requests that from_program() has got.
  virtual bool take_for(std::string_view error, const WireRequest& request) {
    return take(error, request.kind);
  }
  /// A fault counts only after this call. Requires: take() has returned true for the error.
  virtual void note_given(std::string_view error) = 0;
};

class ErrorInjector {
 public:
  explicit ErrorInjector(DueErrors& due) : due_(due) {}
  virtual ~ErrorInjector() = default;

  /// `requests` are those that the bytes complete. A refused one may lose its events.
  void from_program(std::string_view bytes, std::span<WireRequest> requests = {});
  void from_server(std::string_view bytes);
  /// Called before the program gets a response with this event. Deliveries are those of the input.
  virtual void on_event(const QueueEvent& /*event*/) {}
  /// Returns whether the server reads nothing for now. Then call from_program() each second.
  virtual bool is_blocked() const { return false; }
  /// Passes all bytes on unchanged, now and later.
  void give_up() { has_given_up_ = true; }

  // The caller removes the bytes that it has passed on.
  std::string to_server;
  std::string to_program;

 protected:
  /// These handle the whole messages at the front of `bytes`, and remove them.
  virtual void pass_requests(std::string_view& bytes, std::span<WireRequest> requests) = 0;
  virtual void pass_responses(std::string_view& bytes) = 0;

  DueErrors& due() const { return due_; }

 private:
  void keep_rest(std::string& unread, std::size_t rest_bytes, std::string& passed);

  DueErrors& due_;
  std::string of_program_;
  std::string of_server_;
  bool has_given_up_ = false;
};

/// Removes the first `count` bytes, and returns them.
inline std::string_view take_front(std::string_view& bytes, std::size_t count) {
  const std::string_view front = bytes.substr(0, count);
  bytes.remove_prefix(front.size());
  return front;
}

}  // namespace faultline::harness
