#include "harness/campaign/secret_mask.h"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <span>

#include "base/sort.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

// A shorter part of a secret stays visible beside an ellipsis.
constexpr std::size_t secret_part_min = 4;
constexpr std::size_t lookahead_bytes = 128;  // No escape or indentation is longer.
constexpr std::string_view ellipses[] = {"...", "…"};
constexpr std::string_view white_space = " \t\r\n";

bool begins_escape(char letter) {
  return letter == '\\' || letter == '%' || letter == '&' || letter == '+';
}

/// Escaping puts these characters between those of a secret, as in \" and in SQL's ''.
bool is_added_by_quoting(char letter) { return letter == '\\' || letter == '\'' || letter == '"'; }

/// Returns whether the character can only stand for itself.
bool is_unambiguous(char letter) {
  return letter > ' ' && letter != '.' && !begins_escape(letter) && !is_added_by_quoting(letter) &&
         static_cast<unsigned char>(letter) <= '~';
}

std::size_t length_of_run(std::string_view text, std::string_view letters) {
  return std::min(text.find_first_not_of(letters), text.size());
}

/// The first `size` bytes of a text can stand for `meaning`.
struct EscapeReading {
  std::size_t size;
  std::string meaning;
};

void read_hex_byte(std::string_view text, std::size_t at, std::vector<EscapeReading>& readings) {
  if (text.size() < at + 2) return;
  if (const auto byte = integer_value<std::uint8_t>(text.substr(at, 2), 16))
    readings.push_back({at + 2, std::string(1, static_cast<char>(*byte))});
}

// A character beyond U+FFFF takes two escapes.
void read_unicode_escape(std::string_view text, std::vector<EscapeReading>& readings) {
  constexpr std::size_t digits_and_u = 5;
  std::string escapes;
  std::size_t size = 0;
  for (int count = 0; count < 2; ++count) {
    size += length_of_run(text.substr(size), "\\");
    if (text.size() < size + digits_and_u || text[size] != 'u') return;
    escapes += "\\" + std::string(text.substr(size, digits_and_u));
    size += digits_and_u;
    const nlohmann::json read = nlohmann::json::parse('"' + escapes + '"', nullptr, false);
    if (read.is_string()) return readings.push_back({size, read.get<std::string>()});
  }
}

/// Returns each way to read the beginning of the text, which is not empty.
std::vector<EscapeReading> readings_of(std::string_view text) {
  std::vector<EscapeReading> readings{{1, std::string(1, text.front())}};
  if (text.starts_with('+')) readings.push_back({1, " "});
  if (text.starts_with('%')) read_hex_byte(text, 1, readings);
  if (text.starts_with("%25")) read_hex_byte(text, 3, readings);
  if (text.starts_with("\\x")) read_hex_byte(text, 2, readings);
  if (text.starts_with("\\u")) read_unicode_escape(text, readings);
  if (text.starts_with("\\n")) readings.push_back({2, "\n"});
  if (text.starts_with("\\r")) readings.push_back({2, "\r"});
  if (text.starts_with("\\t")) readings.push_back({2, "\t"});
  if (!text.starts_with('&')) return readings;

  constexpr std::pair<std::string_view, const char*> entities[] = {
      {"amp;", "&"},  {"lt;", "<"},   {"gt;", ">"},  {"quot;", "\""},
      {"#34;", "\""}, {"apos;", "'"}, {"#39;", "'"}, {"#x27;", "'"}};
  for (const std::string_view start : {"&", "&amp;"}) {
    for (const auto& [name, meaning] : entities) {
      if (text.starts_with(start) && text.substr(start.size()).starts_with(name))
        readings.push_back({start.size() + name.size(), meaning});
    }
  }
  return readings;
}

/// Returns whether the text was shortened here. The cut may have split an escape.
bool is_at_cut(std::string_view text) {
  constexpr std::size_t escape_bytes_max = 6;
  if (!text.empty() && begins_escape(text.front()))
    text.remove_prefix(
        length_of_run(text.substr(0, escape_bytes_max), "\\%xu0123456789abcdefABCDEF"));
  if (text.starts_with(' ')) text.remove_prefix(1);
  return text.starts_with(ellipses[0]) || text.starts_with(ellipses[1]);
}

/// The lengths of the beginning of a text that spells a secret. The value 0 means that it does not.
struct SecretMatch {
  std::size_t whole = 0;
  std::size_t until_cut = 0;
};

SecretMatch match_secret(std::string_view text, std::string_view secret) {
  // This bounds the work on a long run of backslashes or blanks.
  constexpr std::size_t growth_max = 32;
  using Place = std::pair<std::size_t, std::size_t>;  // In the text, and in the secret.
  SecretMatch match;
  std::set<Place> seen;
  for (std::vector<Place> open{{0, 0}}; !open.empty();) {
    std::size_t at = open.back().first;
    std::size_t done = open.back().second;
    open.pop_back();
    for (; at < text.size() && done < secret.size(); ++at, ++done) {
      if (text[at] != secret[done] || !is_unambiguous(text[at])) break;
    }
    if (done == secret.size()) match.whole = std::max(match.whole, at);
    if (done == secret.size() || at == text.size() || is_unambiguous(text[at])) continue;

    const std::string_view rest = text.substr(at, lookahead_bytes);
    const auto go_on = [&](std::size_t in_text, std::size_t in_secret) {
      const Place next{at + in_text, done + in_secret};
      if (next.first <= growth_max * (next.second + 1) && seen.insert(next).second)
        open.push_back(next);
    };
    if (done >= secret_part_min && is_at_cut(rest)) match.until_cut = std::max(match.until_cut, at);
    for (const EscapeReading& reading : readings_of(rest)) {
      if (secret.substr(done).starts_with(reading.meaning))
        go_on(reading.size, reading.meaning.size());
    }
    if (done > 0 && is_added_by_quoting(rest.front())) go_on(1, 0);

    // A wrapped line goes on after its indentation, which may be that of a comment.
    const std::size_t blanks = length_of_run(secret.substr(done), white_space);
    if (blanks > 0 && white_space.find(rest.front()) != std::string_view::npos) {
      go_on(length_of_run(rest, white_space), blanks);
      go_on(length_of_run(rest, " \n#"), blanks);
    }
  }
  return match;
}

struct SecretPlace {
  std::size_t begin;
  std::size_t size;
  bool is_whole;
};

/// Returns the bytes that the beginning of the text can stand for.
std::string first_bytes_of(std::string_view text) {
  std::string bytes;
  for (const EscapeReading& reading : readings_of(text.substr(0, lookahead_bytes))) {
    if (bytes.find(reading.meaning.front()) == bytes.npos) bytes += reading.meaning.front();
  }
  return bytes;
}

/// Returns whether a short secret of only letters, or only digits, is a part of a longer word here.
bool is_inside_word(std::string_view text, std::size_t at, std::size_t size,
                    std::string_view secret) {
  const auto is_letter = [](char byte) { return std::isalpha(static_cast<unsigned char>(byte)); };
  const auto is_digit = [](char byte) { return std::isdigit(static_cast<unsigned char>(byte)); };
  const auto is_continued = [&](const auto& is_alike) {
    if (!std::ranges::all_of(secret, is_alike)) return false;
    // The last character of an escape such as \n or %3A belongs to no word.
    const std::string_view before = text.substr(0, at);
    const bool follows_escape = (at >= 2 && before[at - 2] == '\\') ||
                                (at >= 3 && before[at - 3] == '%') ||
                                (at >= 6 && before.substr(at - 6).starts_with("\\u"));
    return (at > 0 && is_alike(before.back()) && !follows_escape) ||
           (at + size < text.size() && is_alike(text[at + size]));
  };
  return secret.size() < long_secret_length && (is_continued(is_letter) || is_continued(is_digit));
}

// A log may have hundreds of megabytes, so the work for most bytes is one look into a table.
void find_beginnings(std::string_view text, std::span<const std::string> secrets,
                     std::vector<SecretPlace>& places) {
  bool may_begin[256] = {};
  for (const std::string& secret : secrets) may_begin[static_cast<std::uint8_t>(secret[0])] = true;
  for (const char letter : std::string_view("\\%&+"))
    may_begin[static_cast<std::uint8_t>(letter)] = true;

  const char* const bytes = text.data();
  for (std::size_t at = 0, end = text.size(); at + 1 < end; ++at) {
    if (!may_begin[static_cast<std::uint8_t>(bytes[at])]) continue;
    const bool is_escape = begins_escape(bytes[at]);
    const bool has_plain_second = !is_escape && is_unambiguous(bytes[at + 1]);
    for (const char first : is_escape ? first_bytes_of(text.substr(at)) : std::string{bytes[at]}) {
      for (const std::string& secret : secrets) {
        const char* const wanted = secret.data();
        if (wanted[0] != first || (has_plain_second && wanted[1] != bytes[at + 1])) continue;
        const SecretMatch match = match_secret(text.substr(at), secret);
        const std::size_t size = std::max(match.whole, match.until_cut);
        if (size == 0 || is_inside_word(text, at, size, secret)) continue;
        places.push_back({at, size, match.whole > 0});
      }
    }
  }
}

/// Finds the parts of the secret that the text can spell from `begin` on.
void find_end_at(std::string_view text, std::size_t begin, char first, std::string_view secret,
                 std::vector<SecretPlace>& places) {
  for (std::size_t cut = secret.find(first, 1); cut <= secret.size() - secret_part_min;
       cut = secret.find(first, cut + 1)) {
    const SecretMatch match = match_secret(text.substr(begin), secret.substr(cut));
    const std::size_t size = std::max(match.whole, match.until_cut);
    if (size > 0) places.push_back({begin, size, false});
  }
}

/// Finds the parts of secrets whose beginning was cut off.
void find_ends(std::string_view text, std::span<const std::string> secrets,
               std::vector<SecretPlace>& places) {
  for (const std::string_view ellipsis : ellipses) {
    for (std::size_t at = text.find(ellipsis); at != text.npos; at = text.find(ellipsis, at + 1)) {
      const std::size_t begin = text.find_first_not_of(' ', at + ellipsis.size());
      if (begin == text.npos) break;
      for (const char first : first_bytes_of(text.substr(begin))) {
        for (const std::string& secret : secrets) find_end_at(text, begin, first, secret, places);
      }
    }
  }
}

/// Returns the bytes that the beginning of the text spells as in "41 55 54 48".
std::string bytes_of_hex_dump(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at + 2 <= text.size() && (at == 0 || text[at - 1] == ' '); at += 3) {
    const auto byte = integer_value<std::uint8_t>(text.substr(at, 2), 16);
    if (!byte) break;
    bytes += static_cast<char>(*byte);
  }
  return bytes;
}

/// A report shows the first bytes of a message that way, so a dump may cut a secret at both ends.
void find_in_hex_dumps(std::string_view text, std::span<const std::string> secrets,
                       std::vector<SecretPlace>& places) {
  const std::string cut(ellipses[0]);
  for (std::size_t blank = text.find(' ', 2); blank != text.npos;
       blank = text.find(' ', blank + 1)) {
    const std::size_t at = blank - 2;
    const std::string bytes = bytes_of_hex_dump(text.substr(at));
    if (bytes.size() < secret_part_min) continue;

    std::vector<SecretPlace> inside;
    find_beginnings(cut + bytes + cut, secrets, inside);
    find_ends(cut + bytes + cut, secrets, inside);
    for (const SecretPlace& place : inside) {
      const std::size_t begin = std::max(place.begin, cut.size()) - cut.size();
      const std::size_t end = std::min(place.begin + place.size - cut.size(), bytes.size());
      if (begin < end) places.push_back({at + 3 * begin, 3 * (end - begin) - 1, true});
    }
    blank += 3 * (bytes.size() - 1);
  }
}

/// A sentence shows a program's text with a blank in place of all that is not printable ASCII.
std::string visible_words_of(std::string_view value) {
  std::string words;
  for (const char letter : value) {
    const bool is_visible = letter > ' ' && letter <= '~';
    if (is_visible) words += letter;
    if (!is_visible && !words.empty() && words.back() != ' ') words += ' ';
  }
  if (words.ends_with(' ')) words.pop_back();
  return words;
}

bool is_json_or_its_lines(std::string_view text) {
  if (!text.starts_with('{')) return false;
  const auto is_json = [](std::string_view part) {
    return part.empty() || nlohmann::json::accept(part);
  };
  return is_json(text) || std::ranges::all_of(list_items(text, "\n"), is_json);
}

/// Returns the position after the quote that closes the JSON string at `open`.
std::size_t end_of_json_string(std::string_view json, std::size_t open) {
  std::size_t at = open + 1;
  while (at < json.size() && json[at] != '"') at += json[at] == '\\' ? 2u : 1u;
  return std::min(at + 1, json.size());
}

}  // namespace

void SecretMask::add_secret(const Secret& secret) {
  const std::string& value = secret.reveal();
  std::set<std::string> forms{value, visible_words_of(value)};
  for (const std::string_view line : list_items(value, "\r\n")) forms.emplace(line);

  for (const std::string& form : forms) {
    const bool is_new = std::ranges::count(secrets_, form) == 0;
    const bool is_whole = form == without_blanks(value) || form == value;
    const std::size_t length_min = is_whole ? secret_length_min : long_secret_length;
    if (is_new && form.size() >= length_min && !is_public(form)) secrets_.push_back(form);
  }
}

void SecretMask::add_public(std::string_view text) {
  if (public_text_.find(text) != std::string::npos) return;
  public_text_.append(text).push_back('\0');
  std::erase_if(secrets_, [this](const std::string& secret) { return is_public(secret); });
}

bool SecretMask::is_public(const std::string& secret) const {
  std::vector<SecretPlace> places;
  find_beginnings(public_text_, {&secret, 1}, places);
  return std::ranges::any_of(places, &SecretPlace::is_whole);
}

std::string SecretMask::masked(std::string_view text) const {
  std::vector<SecretPlace> places;
  find_beginnings(text, secrets_, places);
  find_ends(text, secrets_, places);
  find_in_hex_dumps(text, secrets_, places);
  sort_range(places, {}, &SecretPlace::begin);

  // Secrets that overlap get one mask.
  std::string shown;
  std::size_t done = 0;
  for (const auto& [begin, size, is_whole] : places) {
    if (!is_whole && public_text_.find(text.substr(begin, size)) != std::string::npos) continue;
    if (begin >= done) shown.append(text.substr(done, begin - done)).append("***");
    done = std::max(done, begin + size);
  }
  return shown.append(text.substr(done));
}

// A string is decoded first, because a mask must not split one of its escapes.
std::string SecretMask::masked_json(std::string_view json) const {
  std::string shown;
  for (std::size_t open = json.find('"'); open != json.npos; open = json.find('"')) {
    const std::string_view quoted = json.substr(open, end_of_json_string(json, open) - open);
    shown += json.substr(0, open);
    json.remove_prefix(open + quoted.size());

    const bool is_own_key = json.starts_with(':') &&
                            length_of_run(quoted, "\"_abcdefghijklmnopqrstuvwxyz") == quoted.size();
    if (is_own_key || masked(quoted) == quoted) {
      shown += quoted;
      continue;
    }

    const nlohmann::json read = nlohmann::json::parse(quoted, nullptr, false);
    const nlohmann::json text = read.is_string() ? masked(read.get<std::string>()) : "***";
    // In a page, a '<' could end the script that holds the JSON.
    for (const char letter : text.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace))
      shown += letter == '<' ? std::string("\\u003c") : std::string(1, letter);
  }
  return shown.append(json);
}

std::string SecretMask::masked_tag(std::string_view tag) const {
  std::string shown;
  for (std::size_t open = tag.find('"'); open != tag.npos; open = tag.find('"')) {
    const std::size_t close = tag.find('"', open + 1);
    if (close == tag.npos) break;
    const std::string_view value = tag.substr(open + 1, close - open - 1);
    shown += tag.substr(0, open + 1);
    const bool names_element = shown.ends_with(" class=\"") || shown.ends_with(" id=\"");
    shown += (names_element ? std::string(value) : masked(value)) + '"';
    tag.remove_prefix(close + 1);
  }
  return shown.append(tag);
}

// Faultline escapes '<', '>' and '"' in all content, so each of them belongs to a tag.
std::string SecretMask::masked_markup(std::string_view markup) const {
  const auto take = [&](std::size_t end) {
    const std::string_view taken = markup.substr(0, end);
    markup.remove_prefix(taken.size());
    return taken;
  };

  std::string shown;
  while (!markup.empty()) {
    shown += masked(take(markup.find('<')));
    const std::string_view tag = take(std::min(markup.find('>'), markup.size()) + 1);
    shown += masked_tag(tag);
    if (tag == "<style>") shown += take(markup.find("</style>"));
    if (tag == "<script>") shown += take(markup.find("</script>"));
    if (tag.starts_with(R"(<script type="application/json")"))
      shown += masked_json(take(markup.find("</script>")));
  }
  return shown;
}

std::string SecretMask::masked_document(std::string_view text) const {
  if (text.starts_with("<!doctype html>") || text.starts_with("<?xml ")) return masked_markup(text);
  return is_json_or_its_lines(text) ? masked_json(text) : masked(text);
}

}  // namespace faultline::harness
