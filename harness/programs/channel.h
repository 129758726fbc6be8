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

#include <span>
#include <string>
#include <vector>
#include "harness/scenario/values.h"

namespace faultline::harness {

inline constexpr std::string_view standard_output = "-";

/// It is parsed where a scenario or the command line is read, and nowhere else.
struct IoChannel {
  enum class Kind : std::uint8_t { topic, printed, http, server, command };

  explicit IoChannel(std::string its_item = {});
  IoChannel(const char* literal) : IoChannel(std::string(literal)) {}

  bool is_topic() const { return kind == Kind::topic; }
  bool is_printed() const { return kind == Kind::printed; }
  bool is_command() const { return kind == Kind::command; }
  /// Returns text such as "'invoices'" or "standard output".
  std::string in_words() const;
  bool operator==(const IoChannel& other) const { return item == other.item; }

  std::string item;  // As the user has written it. An empty one also means standard output.
  Kind kind = Kind::topic;
  std::string prefix;  // The server, or the HTTP method.
  std::string text;    // The topic, the URL, the statement or the command.
};

using Channels = std::vector<IoChannel>;

bool has_item(std::span<const IoChannel> channels, std::string_view item);
/// Returns text such as "'invoices' and standard output".
std::string channels_text(std::span<const IoChannel> channels);

void read_value(const Source& source, IoChannel& channel);
inline Node node_of(const IoChannel& channel) { return node_of(channel.item); }

}  // namespace faultline::harness
