// Tests regular expressions, which are untrusted because they come from clients.
#include "base/regex.h"

#include <string>

#include "catch2.h"

using namespace faultline;

TEST_CASE("regex: the whole name must match, without backtracking") {
  CHECK(Regex::compile("orders-.*")->matches("orders-eu"));
  CHECK_FALSE(Regex::compile("orders")->matches("orders-eu"));
  CHECK_FALSE(Regex::compile("(a+)+b")->matches(std::string(249, 'a')));
}

TEST_CASE("regex: malformed and oversized patterns are refused") {
  CHECK(Regex::compile("(").error() == Errc::malformed);
  CHECK(Regex::compile(std::string(Regex::pattern_bytes_max + 1, 'a')).error() == Errc::too_large);
  CHECK(Regex::compile("\\pL{1000}").error() == Errc::too_large);
}
