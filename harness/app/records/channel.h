// An IoChannel is a way for an application to receive input or write output. It is one item of
// `reads` or `writes`.
//
//   orders                                   a topic
//   -                                        the lines that the program prints
//   PUT http://localhost:8080/orders/{{id}}  requests to the program; the default method is POST
//   postgres:select id from invoices         a statement for that server. Of a mock server, the
//                                            calls that begin with the text
//   rabbitmq:orders                          a queue of that server (see is_queue())
//   sh:cat invoices.txt                      a command that sees the program's files
#pragma once

#include <string>
#include <vector>
#include "harness/programs/program.h"

namespace faultline::harness {

inline constexpr std::string_view standard_output = "-";

struct IoChannel {
  enum class Kind : std::uint8_t { topic, printed, http, server, command };

  explicit IoChannel(const std::string& item);

  Kind kind = Kind::topic;
  std::string prefix;  // The server, or the HTTP method.
  std::string text;    // The topic, the URL, the statement or the command.
};

inline bool is_topic(const std::string& item) {
  return IoChannel(item).kind == IoChannel::Kind::topic;
}
/// Returns the items of `writes`, followed by any additional items of `dead_letter`.
std::vector<std::string> outputs_of(const Program& program);
/// Returns text such as "'invoices' and standard output". An empty item also means standard output.
std::string channels_text(const std::vector<std::string>& items);

}  // namespace faultline::harness
