// Library: an instance of OpenSSL that reads no configuration, and takes all of its random bytes from the seam. So a handshake in
// the simulator is a function of the seed. This header is for the sources of tls/ alone.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/env.h"

struct bio_st;
struct evp_pkey_st;
struct ossl_lib_ctx_st;
struct ossl_provider_st;
struct ssl_ctx_st;
struct ssl_st;
struct x509_st;

namespace faultline::tls {

/// Owns an object of OpenSSL.
template <class Object>
using Owned = std::unique_ptr<Object, void (*)(Object*)>;

/// Whatever was made with a library must be destroyed before it. Each library takes a few of the process's 1,024 keys of
/// thread-local storage, so some hundreds can exist at once.
class Library {
 public:
  /// `secrets` outlives the last use. Errors: internal.
  static Result<std::shared_ptr<Library>> open(Secrets& secrets);
  Library() = default;
  ~Library();
  Library(const Library&) = delete;
  Library& operator=(const Library&) = delete;

  ossl_lib_ctx_st* get() const { return context_; }

 private:
  ossl_lib_ctx_st* context_ = nullptr;
  ossl_provider_st* algorithms_ = nullptr;
  ossl_provider_st* randomness_ = nullptr;
};

/// The reason of OpenSSL's first error since the last call. OpenSSL queues errors by thread, so call it before suspending.
std::string take_error_reason();

/// Returns a BIO that reads `text`. `text` must outlive the BIO.
Owned<bio_st> reader_of(std::string_view text);
/// Returns the text that was written to a memory BIO.
std::string text_in(bio_st& memory);

}  // namespace faultline::tls
