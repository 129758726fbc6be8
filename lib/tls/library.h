// Library: an instance of OpenSSL that reads no configuration, and takes all random bytes from the
// node's Secrets. So in the simulator, the seed determines a handshake. This header is private to
// tls/.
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

/// Every object that was created with a Library must be destroyed before that Library. Each Library
/// uses a few of the process's 1,024 thread-local storage keys, so only a few hundred can exist at
/// once.
class Library {
 public:
  /// `secrets` must outlive the library's last use. Errors: internal.
  static Result<std::shared_ptr<Library>> open(Secrets& secrets);
  Library() = default;
  ~Library();
  Library(const Library&) = delete;
  Library& operator=(const Library&) = delete;

  ossl_lib_ctx_st* get() const { return context_; }
  /// Frees the random generators that OpenSSL keeps for this library in the calling thread. A job
  /// calls this last: its thread may outlive the library, and would free them when it ends.
  void leave_thread() const;

 private:
  ossl_lib_ctx_st* context_ = nullptr;
  ossl_provider_st* algorithms_ = nullptr;
  ossl_provider_st* randomness_ = nullptr;
};

/// Returns the reason for OpenSSL's first error since the last call. OpenSSL queues errors per
/// thread, so call this function before suspending.
std::string take_error_reason();

/// Returns a BIO that reads `text`. `text` must outlive the BIO.
Owned<bio_st> reader_of(std::string_view text);
/// Returns the text that was written to a memory BIO.
std::string text_in(bio_st& memory);

}  // namespace faultline::tls
