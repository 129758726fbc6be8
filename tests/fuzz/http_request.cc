// Treats arbitrary bytes as a request to the monitoring port. The result must not depend on how the
// bytes were split into pieces. When used as a label, the same bytes must give one line of UTF-8
// with escaped quotes.
#include "base/bytes.h"
#include "base/check.h"
#include "base/utf8.h"
#include "monitor/http.h"
#include "monitor/metrics_page.h"

namespace {

using namespace faultline;

void check_label(std::string_view value) {
  const monitor::Labels labels = monitor::Labels().with("a", value);
  std::string_view rest = std::string_view(labels.text()).substr(sizeof("a=\"") - 1);
  while (rest.front() != '"') {
    ENSURE(rest.front() != '\n');
    const std::size_t bytes = rest.front() == '\\' ? 2 : utf8_character_bytes(rest);
    ENSURE(bytes > 0);
    rest.remove_prefix(bytes);
  }
  ENSURE(rest.size() == 1);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = as_text(Bytes(data, size));
  check_label(text);
  const Result<monitor::HttpRequest> whole = monitor::parse_http_request(text);
  if (whole) {
    ENSURE(!whole->method.empty());
    ENSURE(whole->path.starts_with('/'));
  }
  if (!whole && whole.error() == Errc::truncated) ENSURE(size < monitor::http_head_bytes_max);
  const Result<monitor::HttpRequest> half = monitor::parse_http_request(text.substr(0, size / 2));
  if (!half && half.error() == Errc::truncated) return 0;
  ENSURE(half.has_value() == whole.has_value());
  if (half) ENSURE(half->path == whole->path);
  return 0;
}
