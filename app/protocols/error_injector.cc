#include "app/protocols/error_injector.h"

#include <utility>

namespace faultline::harness {

void ErrorInjector::from_program(std::string_view bytes, std::span<WireRequest> requests) {
  of_program_ += bytes;
  std::string_view rest = of_program_;
  if (!has_given_up_) pass_requests(rest, requests);
  keep_rest(of_program_, rest.size(), to_server);
}

void ErrorInjector::from_server(std::string_view bytes) {
  of_server_ += bytes;
  std::string_view rest = of_server_;
  if (!has_given_up_) pass_responses(rest);
  keep_rest(of_server_, rest.size(), to_program);
}

void ErrorInjector::keep_rest(std::string& unread, std::size_t rest_bytes, std::string& passed) {
  unread.erase(0, unread.size() - rest_bytes);
  if (unread.size() > wire_message_bytes_max) give_up();
  if (has_given_up_) passed += std::exchange(unread, {});
}

}  // namespace faultline::harness
