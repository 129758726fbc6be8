#include "tls/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>

namespace faultline::tls {

std::string files_of(const Settings& settings) {
  std::vector<std::string> files;
  for (const Source* const source : {&settings.key, &settings.chain, &settings.trust}) {
    const std::string name = source->path.empty() ? "the PEM text in its settings" : source->path;
    if (source->is_given() && std::ranges::count(files, name) == 0) files.push_back(name);
  }
  return files.empty() ? "its settings" : fmt::format("{}", fmt::join(files, " and "));
}

Result<Settings> settings_of(const Properties& properties) {
  const auto first_of = [&](std::initializer_list<std::string_view> keys,
                            std::string_view otherwise = "") {
    for (const std::string_view key : keys) {
      if (const auto found = properties.find(key);
          found != properties.end() && !found->second.empty())
        return found->second;
    }
    return std::string(otherwise);
  };
  const auto expected = [&](std::string_view key, std::string_view what) {
    return Error(Errc::invalid_argument,
                 fmt::format("{}: expected {}, got '{}'", key, what, first_of({key})));
  };

  Settings settings;
  settings.key = {first_of({"ssl.keystore.location", "ssl.key.location"}),
                  first_of({"ssl.keystore.key", "ssl.key.pem"}),
                  Secret(first_of({"ssl.keystore.password", "ssl.key.password"})),
                  Secret(first_of({"ssl.key.password"}))};
  settings.chain = {first_of({"ssl.keystore.location", "ssl.certificate.location"}),
                    first_of({"ssl.keystore.certificate.chain", "ssl.certificate.pem"}),
                    settings.key.password};
  settings.trust = {first_of({"ssl.truststore.location", "ssl.ca.location"}),
                    first_of({"ssl.truststore.certificates", "ssl.ca.pem"}),
                    Secret(first_of({"ssl.truststore.password"}))};

  if (first_of({"ssl.keystore.type"}) == "PEM") settings.key.password = settings.key.key_password;
  // In librdkafka, "probe" selects the machine's certificate authorities.
  if (settings.trust.path == "probe") settings.trust.path.clear();

  settings.protocols = first_of({"ssl.enabled.protocols"}, settings.protocols);
  settings.cipher_suites = first_of({"ssl.cipher.suites"});
  settings.principal_rules = first_of({"ssl.principal.mapping.rules"}, settings.principal_rules);

  const std::string client_auth = first_of({"ssl.client.auth"}, "none");
  if (client_auth == "requested") settings.client_auth = ClientAuth::requested;
  if (client_auth == "required") settings.client_auth = ClientAuth::required;
  if (settings.client_auth == ClientAuth::none && client_auth != "none")
    return expected("ssl.client.auth", "none, requested or required");

  // Java turns the check off with an empty value, and librdkafka with "none".
  if (const auto algorithm = properties.find("ssl.endpoint.identification.algorithm");
      algorithm != properties.end()) {
    settings.verifies_host = algorithm->second == "https" || algorithm->second == "HTTPS";
    if (!settings.verifies_host && !algorithm->second.empty() && algorithm->second != "none")
      return expected(algorithm->first, "https, none or nothing");
  }

  if (first_of({"enable.ssl.certificate.verification"}, "true") != "true")
    return expected("enable.ssl.certificate.verification",
                    "true, and the server's authority in ssl.ca.location");
  if (!first_of({"ssl.crl.location"}).empty())
    return expected("ssl.crl.location", "nothing (revocation lists are not read)");

  for (const auto& [key, flag] :
       {std::pair{"ssl.allow.dn.changes", &settings.allows_subject_change},
        std::pair{"ssl.allow.san.changes", &settings.allows_host_change},
        std::pair{"ssl.allow.plaintext", &settings.allows_plaintext}}) {
    const std::string value = first_of({key}, "false");
    if (value != "true" && value != "false") return expected(key, "true or false");
    *flag = value == "true";
  }
  return settings;
}

}  // namespace faultline::tls
