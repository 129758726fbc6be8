// Writes a manual page in the macros of man(7). Every argument is plain text: the page escapes what
// roff would interpret.
#pragma once

#include <string>
#include <string_view>

namespace faultline::cli {

class ManPage {
 public:
  /// Begins the page with its title and its NAME section.
  ManPage(std::string_view name, int section, std::string_view summary);

  void heading(std::string_view title);
  void subheading(std::string_view title);
  /// Keeps the line breaks of `text`. An empty text adds nothing.
  void paragraph(std::string_view text);
  /// Adds a list entry with `term` in bold, followed by `argument` in italics, and with `text`
  /// indented below.
  void item(std::string_view term, std::string_view argument, std::string_view text);

  /// Returns a name such as "faultline-topic.1".
  const std::string& file_name() const { return file_name_; }
  const std::string& source() const { return source_; }

 private:
  void add_lines(std::string_view text);

  std::string file_name_;
  std::string source_;
};

}  // namespace faultline::cli
