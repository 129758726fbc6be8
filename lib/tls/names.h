// Converts the fields of a certificate to Faultline's types. This header is private to tls/.
#pragma once

#include <set>
#include <string>

#include "base/time.h"
#include "tls/library.h"

namespace faultline::tls {

/// Returns the subject in RFC 2253 form, as Java writes it, so that ACLs written for Kafka match
/// the same principals.
std::string subject_of(const x509_st& certificate);

/// Returns the subject's alternative names: hosts, addresses, URIs and e-mail addresses.
std::set<std::string> hosts_of(const x509_st& certificate);

/// Returns whether `host` is an IPv4 or IPv6 address rather than a name.
bool is_address(const std::string& host);

WallTime start_of(const x509_st& certificate);
WallTime expiry_of(const x509_st& certificate);

/// Returns seconds since 1970, the form in which OpenSSL expects a time.
inline std::int64_t to_unix_seconds(WallTime time) { return to_unix_ms(time) / 1000; }

}  // namespace faultline::tls
