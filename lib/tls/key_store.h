// Reads private keys and certificates from PEM, PKCS12 and JKS. This header is for the sources of
// tls/ alone.
#pragma once

#include <string>
#include <vector>

#include "tls/library.h"
#include "tls/settings.h"

namespace faultline::tls {

using Certificates = std::vector<Owned<x509_st>>;

/// What is wanted of a store. Only JKS tells a key's chain from the trusted certificates.
enum class StorePart : std::uint8_t { key, chain, trusted };

/// Returns `source` with its text set to the content of its file. Errors: invalid_argument, with
/// the path.
Result<Source> with_content(Secrets& secrets, Source source);

/// Both functions parse the text of `source`.
/// Errors: invalid_argument, with the reason; also if the source contains no key or certificate.
Result<Owned<evp_pkey_st>> read_key(const Library& library, const Source& source);
Result<Certificates> read_certificates(const Library& library, const Source& source,
                                       StorePart part = StorePart::chain);

}  // namespace faultline::tls
