// A minimal URL reader for OAUTHBEARER. The broker uses it to get an issuer's keys, and a client
// uses it to get its token. Both URLs come from the settings.
//
// The request uses HTTP/1.0, so the response body is everything from the end of the headers to the
// end of the stream.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/env.h"

namespace faultline::web {

/// A request with a Form is sent as a POST.
struct Form {
  std::string authorization;  // The value of the Authorization header.
  std::string fields;         // The format is "NAME=VALUE&...". See form_encoded().
};

/// Returns the content of a file:, http: or https: URL, at most 1 MiB. Redirects are not followed.
/// Suspends.
/// Errors: invalid_argument (the URL, or a status other than 200), malformed, too_large; those of
/// the network and of Secrets.
Result<std::string> read_url(const Env& env, std::string_view url, Time deadline,
                             const Form* form = nullptr);

/// Returns `url` for a message: without its user, password and query, which may hold secrets.
std::string shown_url(std::string_view url);

/// Returns whether an http: or https: URL has a user or a password, which read_url() cannot send.
bool has_credentials(std::string_view url);

/// Encodes `text` as a form value (application/x-www-form-urlencoded).
std::string form_encoded(std::string_view text);

}  // namespace faultline::web
