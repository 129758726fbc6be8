#include "tls/library.h"

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/params.h>
#include <openssl/provider.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>

#include <array>

namespace faultline::tls {
namespace {

// This provider (OpenSSL's term for a plug-in) has one algorithm: a random generator that takes its
// bytes from the node's Secrets.
constexpr const char* seam_name = "faultline-seam";

struct SeamProvider {
  Secrets* secrets = nullptr;
};

// A generator has no state of its own, so the provider itself serves as every generator.
void* new_generator(void* provider, void*, const OSSL_DISPATCH*) { return provider; }
void free_generator(void*) {}
int instantiate(void*, unsigned, int, const unsigned char*, std::size_t, const OSSL_PARAM*) {
  return 1;
}
int succeed(void*) { return 1; }

int generate(void* provider, unsigned char* out, std::size_t size, unsigned, int,
             const unsigned char*, std::size_t) {
  static_cast<SeamProvider*>(provider)->secrets->fill({out, size});
  return 1;
}

int get_parameters(void*, OSSL_PARAM* parameters) {
  for (const auto& [name, value] : {std::pair{OSSL_RAND_PARAM_STATE, EVP_RAND_STATE_READY},
                                    std::pair{OSSL_RAND_PARAM_STRENGTH, 256},
                                    std::pair{OSSL_RAND_PARAM_MAX_REQUEST, 1 << 16}}) {
    OSSL_PARAM* const parameter = OSSL_PARAM_locate(parameters, name);
    if (parameter != nullptr && OSSL_PARAM_set_int(parameter, value) != 1) return 0;
  }
  return 1;
}

template <class Function>
OSSL_DISPATCH entry(int id, Function* function) {
  return {id, reinterpret_cast<void (*)()>(function)};
}

const OSSL_ALGORITHM* query_algorithms(void*, int operation, int* no_cache) {
  static const std::array functions{entry(OSSL_FUNC_RAND_NEWCTX, new_generator),
                                    entry(OSSL_FUNC_RAND_FREECTX, free_generator),
                                    entry(OSSL_FUNC_RAND_INSTANTIATE, instantiate),
                                    entry(OSSL_FUNC_RAND_UNINSTANTIATE, succeed),
                                    entry(OSSL_FUNC_RAND_GENERATE, generate),
                                    entry(OSSL_FUNC_RAND_ENABLE_LOCKING, succeed),
                                    entry(OSSL_FUNC_RAND_GET_CTX_PARAMS, get_parameters),
                                    OSSL_DISPATCH{}};
  static const std::array algorithms{
      OSSL_ALGORITHM{seam_name, "provider=faultline-seam", functions.data(), nullptr},
      OSSL_ALGORITHM{}};
  *no_cache = 0;
  return operation == OSSL_OP_RAND ? algorithms.data() : nullptr;
}

void tear_down(void* provider) { delete static_cast<SeamProvider*>(provider); }

int start_provider(const OSSL_CORE_HANDLE*, const OSSL_DISPATCH*, const OSSL_DISPATCH** out,
                   void** provider) {
  static const std::array functions{entry(OSSL_FUNC_PROVIDER_QUERY_OPERATION, query_algorithms),
                                    entry(OSSL_FUNC_PROVIDER_TEARDOWN, tear_down), OSSL_DISPATCH{}};
  *out = functions.data();
  *provider = new SeamProvider;
  return 1;
}

}  // namespace

Result<std::shared_ptr<Library>> Library::open(Secrets& secrets) {
  const auto failed = [] {
    return Error(Errc::internal, "OpenSSL does not start: " + take_error_reason());
  };
  if (OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr) != 1)
    return failed();

  auto library = std::make_shared<Library>();
  OSSL_LIB_CTX* const context = library->context_ = OSSL_LIB_CTX_new();
  if (context == nullptr || OSSL_PROVIDER_add_builtin(context, seam_name, start_provider) != 1)
    return failed();
  library->algorithms_ = OSSL_PROVIDER_load(context, "default");
  library->randomness_ = OSSL_PROVIDER_load(context, seam_name);
  if (library->algorithms_ == nullptr || library->randomness_ == nullptr) return failed();

  static_cast<SeamProvider*>(OSSL_PROVIDER_get0_provider_ctx(library->randomness_))->secrets =
      &secrets;
  if (RAND_set_DRBG_type(context, seam_name, nullptr, nullptr, nullptr) != 1) return failed();
  return library;
}

Library::~Library() {
  if (randomness_ != nullptr) OSSL_PROVIDER_unload(randomness_);
  if (algorithms_ != nullptr) OSSL_PROVIDER_unload(algorithms_);
  OSSL_LIB_CTX_free(context_);
}

void Library::leave_thread() const { OPENSSL_thread_stop_ex(context_); }

std::string take_error_reason() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "no reason is known";
}

Owned<BIO> reader_of(std::string_view text) {
  return {BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(text.size())),
          BIO_free_all};
}

std::string text_in(BIO& memory) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(&memory, &data);
  return size > 0 ? std::string(data, static_cast<std::size_t>(size)) : std::string();
}

}  // namespace faultline::tls
