#include <algorithm>

#include "rig.h"
#include "tls/principal_rules.h"

using namespace faultline;
using namespace faultline::tls;
using Catch::Matchers::ContainsSubstring;

TEST_CASE("tls: the first principal rule that matches the whole subject gives the name") {
  const PrincipalRules rules = *PrincipalRules::parse(
      "RULE:^CN=(.*?),OU=Services$/$1/L, "
      "RULE:CN=(\\w+),OU=(\\w+)/$1@$2$3/U,RULE:O=a\\/(.)/x\\/$1/");
  CHECK(rules.name_of("CN=Orders,OU=Services") == "orders");
  CHECK(rules.name_of("CN=bob,OU=sales") == "BOB@SALES$3");
  CHECK(rules.name_of("O=a/b") == "x/b");
  CHECK(rules.name_of("CN=bob,OU=sales,O=other") == std::nullopt);
  CHECK(PrincipalRules::parse("RULE:x/y/, DEFAULT")->name_of("CN=bob") == "CN=bob");
  for (const char* wrong :
       {"", "RULE:x", "RULE:x/y", "RULE:(/y/", "RULE:x/y/Z", "default", "DEFAULT DEFAULT"})
    CHECK_FALSE(PrincipalRules::parse(wrong));
}

TEST_CASE("tls: settings that cannot work are refused with their reason") {
  Rig rig;
  std::map<std::string, std::string>& files = rig.world.secret_files(rig.operator_node);
  files["good"] = rig.server_identity.key + rig.server_identity.certificate;
  files["mixed"] = rig.authority.key + rig.server_identity.certificate;
  files["cut"] = files["good"] + rig.authority.certificate.substr(0, 200);
  files["keyless"] = rig.server_identity.certificate;
  files["s.jks"] = "\xce\xce\xce\xce";
  files["empty"] = "";
  const auto refusal_of = [&](const std::string& key, const std::string& value) {
    Properties properties{{"ssl.keystore.location", "good"}};
    properties[key] = value;
    const Result<Settings> settings = settings_of(properties);
    return (settings ? Context::open(rig.env, Role::server, *settings).error() : settings.error())
        .detail;
  };
  CHECK(refusal_of("ssl.enabled.protocols", "TLSv1.2,TLSv1.1,TLSv1").empty());
  CHECK_THAT(refusal_of("ssl.keystore.location", "s.jks"),
             ContainsSubstring("keytool -importkeystore -srckeystore s.jks"));
  CHECK_THAT(refusal_of("ssl.keystore.location", "mixed"), ContainsSubstring("for another key"));
  CHECK_THAT(refusal_of("ssl.keystore.location", "cut"),
             ContainsSubstring("certificate 2 is damaged"));
  CHECK_THAT(refusal_of("ssl.keystore.location", "keyless"), ContainsSubstring("no private key"));
  CHECK_THAT(refusal_of("ssl.keystore.location", "empty"),
             ContainsSubstring("expected PEM, PKCS12 or JKS"));
  CHECK_THAT(refusal_of("ssl.keystore.location", "missing"),
             ContainsSubstring("missing: cannot be read"));
  CHECK_THAT(refusal_of("ssl.keystore.location", ""), ContainsSubstring("needs a key store"));
  CHECK_THAT(refusal_of("ssl.client.auth", "required"), ContainsSubstring("needs a trust store"));
  CHECK_THAT(refusal_of("ssl.client.auth", "yes"),
             ContainsSubstring("none, requested or required"));
  CHECK_THAT(refusal_of("ssl.cipher.suites", "TLS_FAST"), ContainsSubstring("TLS_FAST"));
  CHECK_THAT(refusal_of("ssl.enabled.protocols", "TLSv1.1"), ContainsSubstring("neither"));
}

TEST_CASE("tls: PEM in a setting needs no line breaks") {
  Rig rig;
  std::ranges::replace(rig.server.key.text, '\n', ' ');
  std::erase(rig.server.chain.text, '\n');
  std::string& trusted = rig.client.trust.text;
  for (std::size_t at = trusted.find('\n'); at != std::string::npos; at = trusted.find('\n'))
    trusted.replace(at, 1, "\\n");
  rig.run();
  REQUIRE(rig.connected);
}

TEST_CASE("tls: a changed file replaces the certificate, and a bad one never does") {
  Rig rig;
  std::string& file = rig.world.secret_files(rig.operator_node)["store"];
  file = rig.server_identity.key + rig.server_identity.certificate;
  Settings settings{
      .key = {"store"}, .chain = {"store"}, .trust = rig.server.trust, .is_between_nodes = true};
  const std::unique_ptr<Context> context = *Context::open(rig.env, Role::server, settings);
  const auto is_taken = [&](const Identity& identity) {
    const std::optional<WallTime> before = context->expires_at();
    file = identity.key + identity.certificate;
    const bool passes = context->check(settings).has_value();
    context->refresh(settings, "test");
    REQUIRE(passes == (context->expires_at() != before));
    return passes;
  };
  REQUIRE(context->expires_at() == rig.start + 24h);
  CHECK_FALSE(is_taken({"", ""}));
  CHECK_FALSE(is_taken(rig.issue("server", {"server.example"}, rig.authority, -1s)));
  CHECK_FALSE(is_taken(rig.issue("other", {"server.example"}, rig.authority, 30h)));
  CHECK_FALSE(is_taken(rig.issue("server", {"other.example"}, rig.authority, 30h)));
  CHECK_FALSE(is_taken(rig.issue("server", {"server.example"}, rig.another_authority(), 30h)));
  CHECK(is_taken(rig.issue("server", {"server.example", "10.0.0.1"}, rig.authority, 30h)));
  settings.allows_subject_change = settings.allows_host_change = true;
  CHECK(is_taken(rig.issue("other", {}, rig.authority, 40h)));
  REQUIRE(context->expires_at() == rig.start + 40h);
}
