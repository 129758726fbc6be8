#include "app/protocols/wire_protocol.h"

#include <utility>

#include "app/protocols/http_reader.h"

namespace faultline::harness {

// After a request, the error comes although the request was carried out. An expired credential
// (401) lasts for a while.
ServerKind http_server_kind(ServerKind own) {
  own.is_over_http = true;
  own.requests.insert(own.requests.end(), {&request_kinds::http_write, &request_kinds::http_read});
  for (const RequestKind* request : own.requests)
    own.errors.push_back({request,
                          {"503", "429"},
                          {"504", "500"},
                          {"503", "401"},
                          request == &request_kinds::http_write ? "503" : ""});
  return own;
}

std::string WireProtocol::error_response(unsigned status, const std::string& /*key*/) const {
  return http_bytes({.status = status, .body = error_body(status), .keeps_alive = false});
}

std::string fixed_prefix_of(const std::string& path, std::string_view separators) {
  const std::size_t digit = path.find_first_of("0123456789");
  if (digit == std::string::npos) return path;
  const std::size_t end = path.find_last_of(separators, digit);
  return path.substr(0, end == std::string::npos ? 0 : end + 1);
}

void MessageBuffer::add(std::string_view bytes) {
  bytes_.erase(0, std::exchange(read_, 0));
  if (bytes_.size() + bytes.size() > wire_message_bytes_max) give_up();
  if (!has_given_up_) bytes_ += bytes;
}

std::string_view MessageBuffer::take(std::size_t count) {
  const std::string_view taken = unread().substr(0, count);
  read_ += taken.size();
  return taken;
}

void MessageBuffer::give_up() {
  has_given_up_ = true;
  read_ = bytes_.size();
}

}  // namespace faultline::harness
