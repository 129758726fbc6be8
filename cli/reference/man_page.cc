#include "cli/reference/man_page.h"

#include <fmt/core.h>
#include "version.inc"

namespace faultline::cli {
namespace {

// roff prints unescaped hyphens and quotes as typographic characters, which do not work when pasted
// into a shell.
std::string roff_escaped(std::string_view text) {
  std::string escaped = text.starts_with('.') ? "\\&" : "";
  for (const char character : text) {
    switch (character) {
      case '\\': escaped += "\\e"; break;
      case '-': escaped += "\\-"; break;
      case '\'': escaped += "\\(aq"; break;
      case '"': escaped += "\\(dq"; break;
      case '`': escaped += "\\(ga"; break;
      default: escaped += character;
    }
  }
  return escaped;
}

}  // namespace

ManPage::ManPage(std::string_view name, int section, std::string_view summary)
    : file_name_(fmt::format("{}.{}", name, section)) {
  // The page has no date, so that two builds give the same bytes. Hyphenation would break the names
  // of options and settings.
  source_ = fmt::format(".TH {0} {1} \"\" \"Faultline {2}\"\n.nh\n.ad l\n.SH NAME\n{0} \\- {3}\n",
                        roff_escaped(name), section, FAULTLINE_VERSION,
                        roff_escaped(summary.substr(0, summary.find('\n'))));
}

void ManPage::heading(std::string_view title) { source_ += ".SH " + roff_escaped(title) + "\n"; }

void ManPage::subheading(std::string_view title) { source_ += ".SS " + roff_escaped(title) + "\n"; }

void ManPage::paragraph(std::string_view text) {
  if (text.empty()) return;
  source_ += ".PP\n";
  add_lines(text);
}

void ManPage::item(std::string_view term, std::string_view argument, std::string_view text) {
  const std::string_view blank = term.empty() || argument.empty() ? "" : " ";
  source_ += fmt::format(".TP\n\\fB{}\\fR{}\\fI{}\\fR\n", roff_escaped(term), blank,
                         roff_escaped(argument));
  add_lines(text);
}

void ManPage::add_lines(std::string_view text) {
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    source_ += roff_escaped(text.substr(0, end)) + "\n.br\n";
    text.remove_prefix(end + 1);
  }
  source_ += roff_escaped(text) + "\n";
}

}  // namespace faultline::cli
