// The switches of the generated mutants. operators.py puts calls of these functions into a copy of
// the sources, and numbers them.
//
// Each site records whether its mutant would have changed a decision, also while the mutant is off
// (Just, Ernst and Fraser, "Efficient Mutation Analysis by Propagating and Partitioning Infected
// Execution States", ISSTA 2014). So one run without a mutant tells which mutants can affect it.
#pragma once
#pragma GCC system_header  // An operand that was a literal may now be compared with another sign.

// `a + b << Boundary` is meant to add first.
#pragma GCC diagnostic ignored "-Wparentheses"

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <type_traits>

namespace faultline::mutation {

inline constexpr int sites_max = 16384;
enum Mark : std::uint8_t { reached = 1, different = 2 };

inline std::uint8_t marks[sites_max];
/// The number of the mutant that is on. Numbers begin at 1.
inline const int chosen = [] {
  char* end = nullptr;
  const long number = std::strtol(std::getenv("FAULTLINE_MUTANT") ?: "0", &end, 10);
  if (*end == '\0' && number >= 0 && number < long{sites_max}) return static_cast<int>(number);
  std::fputs("FAULTLINE_MUTANT takes a number: see ./dev mutants --only NAME\n", stderr);
  std::_Exit(2);
}();

[[gnu::always_inline]] constexpr bool decide(int site, bool original, bool mutated) {
  if (std::is_constant_evaluated()) return original;
  marks[site] |= reached | (original != mutated) * different;
  return site == chosen ? mutated : original;
}
[[gnu::always_inline]] constexpr bool force(int site, bool mutated, bool original) {
  return decide(site, original, mutated);
}
[[gnu::always_inline]] constexpr bool keeps(int site) { return decide(site, true, false); }

/// `a < b` becomes `a << Boundary<'<', false>{site} << b`, which evaluates each operand once.
template <char Direction, bool OrEqual>
struct Boundary {
  int site;

  template <class Left>
  struct Half {
    const Left& left;
    int site;

    template <class Right>
    [[gnu::always_inline]] constexpr bool operator<<(const Right& right) const {
      const bool strict = Direction == '<' ? left < right : right < left;
      const bool loose = Direction == '<' ? !(right < left) : !(left < right);
      return decide(site, OrEqual ? loose : strict, OrEqual ? strict : loose);
    }
  };

  template <class Left>
  [[gnu::always_inline]] friend constexpr Half<Left> operator<<(const Left& left, Boundary self) {
    return {left, self.site};
  }
};

/// Appends `text` and the marks to the file $FAULTLINE_MUTANT_MARKS, and clears the marks.
inline void save_marks(const std::string& text) {
  const char* path = std::getenv("FAULTLINE_MUTANT_MARKS");
  if (path == nullptr) return;

  std::FILE* file = std::fopen(path, "a");
  if (file == nullptr) std::abort();
  std::fprintf(file, "%zu %d\n%s", text.size(), sites_max, text.c_str());
  std::fwrite(marks, 1, sites_max, file);
  if (std::fclose(file) != 0) std::abort();
  std::memset(marks, 0, sites_max);
}

/// A unit test saves its marks when it exits. A hunt saves them after each run.
inline const int saves_at_exit = std::atexit([] { save_marks(""); });

}  // namespace faultline::mutation
