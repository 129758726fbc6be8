#include "cli/reference/completion.h"

#include <algorithm>

#include "base/text.h"

namespace faultline::cli {
namespace {

/// The parser state after the words before the cursor.
struct CursorContext {
  const CommandDescription* command;
  const OptionDescription* awaits_value = nullptr;
  std::size_t positional_count = 0;

  void advance(std::string_view word) {
    if (awaits_value != nullptr) {
      awaits_value = nullptr;
    } else if (word.starts_with('-')) {
      for (const OptionDescription& option : command->options) {
        if (!option.value.empty() && std::ranges::count(option.names, word) > 0)
          awaits_value = &option;
      }
    } else if (const auto sub =
                   std::ranges::find(command->subcommands, word, &CommandDescription::name);
               sub != command->subcommands.end()) {
      *this = {&*sub};
    } else {
      ++positional_count;
    }
  }

  /// Returns the option or positional argument that takes the next word as its value, if there is
  /// any.
  const OptionDescription* next_value() const {
    if (awaits_value != nullptr) return awaits_value;
    std::size_t index = 0;
    for (const OptionDescription& option : command->options) {
      if (option.names.empty() && index++ == positional_count) return &option;
    }
    return nullptr;
  }
};

}  // namespace

std::vector<Completion> completions(const CommandDescription& program, std::string_view line) {
  const std::size_t last_blank = line.rfind(' ');
  if (last_blank == std::string_view::npos) return {};
  const std::string_view begun = line.substr(last_blank + 1);
  std::vector<std::string_view> words = list_items(line.substr(0, last_blank), " ");
  std::erase(words, "");

  // The words after "--" belong to another program, as in `faultline app -- COMMAND`.
  if (std::ranges::count(words, "--") > 0) return {};
  CursorContext context{&program};
  for (std::size_t i = 1; i < words.size(); ++i) context.advance(words[i]);

  std::vector<Completion> found;
  const auto offer = [&](const std::string& word, const std::string& help) {
    if (word.starts_with(begun)) found.push_back({word, help.substr(0, help.find('\n'))});
  };

  if (const OptionDescription* option = context.next_value()) {
    for (const std::string& choice : option->choices) offer(choice, "");
  }
  if (context.awaits_value != nullptr) return found;
  for (const CommandDescription& sub : context.command->subcommands) offer(sub.name, sub.summary);
  if (!begun.starts_with('-')) return found;
  for (const OptionDescription& option : context.command->options) {
    for (const std::string& name : option.names) offer(name, option.help);
  }
  return found;
}

}  // namespace faultline::cli
