#include "harness/campaign/masked_output.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <sstream>
#include <utility>

#include "base/check.h"
#include "harness/campaign/secret_mask.h"

namespace faultline::harness {
namespace {

// The mask is never destroyed, because exit handlers may still print.
SecretMask& mask_of_process() {
  static SecretMask* const mask = new SecretMask();
  return *mask;
}

template <int descriptor>
ssize_t write_masked_to(void*, const char* data, std::size_t size) {
  const std::string text = mask_of_process().masked_document({data, size});
  for (std::string_view rest = text; !rest.empty();) {
    const ssize_t written = ::write(descriptor, rest.data(), rest.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return 0;
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
  return static_cast<ssize_t>(size);
}

// A buffer could end in the middle of a secret.
std::FILE* unbuffered_stream(cookie_write_function_t* write) {
  std::FILE* stream = ::fopencookie(nullptr, "w", {nullptr, write, nullptr, nullptr});
  ENSURE(stream != nullptr);
  static_cast<void>(std::setvbuf(stream, nullptr, _IONBF, 0));
  return stream;
}

}  // namespace

void mask_in_output(std::span<const Secret> secrets) {
  for (const Secret& secret : secrets) mask_of_process().add_secret(secret);

  static bool has_replaced_streams = false;
  if (mask_of_process().is_empty() || std::exchange(has_replaced_streams, true)) return;
  static_cast<void>(std::fflush(nullptr));
  stdout = unbuffered_stream(write_masked_to<STDOUT_FILENO>);
  stderr = unbuffered_stream(write_masked_to<STDERR_FILENO>);
}

void keep_public(std::string_view text) { mask_of_process().add_public(text); }

std::string masked_for_output(std::string_view document) {
  return mask_of_process().is_empty() ? std::string(document)
                                      : mask_of_process().masked_document(document);
}

Result<> write_masked(std::ostream& file, const std::function<Result<>(std::ostream&)>& write) {
  if (mask_of_process().is_empty()) return write(file);

  std::ostringstream whole;
  TRY(write(whole));
  file << masked_for_output(whole.view());
  return {};
}

}  // namespace faultline::harness
