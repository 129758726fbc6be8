// Tests the SASL mechanisms with the examples from their RFCs and with modified messages.

#include "broker/security/sasl/jaas.h"
#include "broker/security/sasl/oauthbearer.h"
#include "broker/security/sasl/scram.h"
#include "broker/security/sasl/text.h"
#include "catch2.h"

namespace faultline::sasl {
namespace {

constexpr Mechanism sha_256 = Mechanism::scram_sha_256;

ScramServer server_for(Mechanism mechanism, const std::string& known, const std::string& salt,
                       const std::string& nonce) {
  const ScramCredential credential =
      credential_of(mechanism, salt_password(mechanism, "pencil", salt, 4096), salt, 4096);
  const auto find = [=](std::string_view user) {
    return user == known ? std::optional(credential) : std::nullopt;
  };
  return ScramServer(mechanism, find, nonce, "secret");
}

ScramClient::SaltPassword password(Mechanism mechanism, const std::string& text) {
  return [=](std::string_view salt, std::int32_t iterations) {
    return salt_password(mechanism, text, salt, iterations);
  };
}

}  // namespace

TEST_CASE("scram: both sides make the messages of RFC 7677, section 3") {
  ScramServer server = server_for(sha_256, "user", *from_base64("W22ZaJ0SNY7soEsUEjb6gQ=="),
                                  "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0");
  ScramClient client(sha_256, "user", "rOprNGfwEbeRWgbNEkqO");
  const std::string challenge = server(client.first_message())->response;
  const std::string proof = *client.final_message(challenge, password(sha_256, "pencil"));
  CHECK(proof ==
        "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+"
        "Ute9ytag9zjfMHgsqmmiz7AndVQ=");
  const Step last = server(proof).value();
  CHECK(last.response == "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
  CHECK(last.identity->user == "user");
  CHECK(client.check_signature(last.response).has_value());
  CHECK(client.check_signature("v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=").has_error());
}

TEST_CASE("scram: a login fails if either client message is modified or replayed") {
  const Mechanism mechanism = GENERATE(Mechanism::scram_sha_256, Mechanism::scram_sha_512);
  const ScramServer fresh = server_for(mechanism, "a,=b", "salt", "server");
  ScramClient client(mechanism, "a,=b", "client");
  const std::string first = client.first_message();
  const std::string proof =
      *client.final_message(ScramServer(fresh)(first)->response, password(mechanism, "pencil"));
  const auto logs_in = [](ScramServer server, const std::string& one, const std::string& two) {
    return server(one).has_value() && server(two).has_value();
  };
  REQUIRE(logs_in(fresh, first, proof));
  CHECK_FALSE(logs_in(server_for(mechanism, "a,=b", "salt", "another"), first, proof));
  for (std::size_t at = 0; at < first.size() + proof.size(); ++at) {
    for (const int bit : {1, 2, 32, 64}) {
      std::string both = first + proof;
      both[at] = static_cast<char>(both[at] ^ bit);
      CHECK_FALSE(logs_in(fresh, both.substr(0, first.size()), both.substr(first.size())));
    }
  }
}

TEST_CASE("scram: a client rejects iteration counts that are too low or too high") {
  ScramClient client(sha_256, "user", "client");
  for (const char* challenge : {"r=clientx,s=c2FsdA==,i=1", "r=clientx,s=c2FsdA==,i=2000000000",
                                "r=other,s=c2FsdA==,i=4096"})
    CHECK(client.final_message(challenge, password(sha_256, "pencil")).has_error());
}

TEST_CASE(
    "oauthbearer: the signature of RFC 7515, appendix A.3, verifies, and only for its text and its "
    "algorithm") {
  const KeySet keys =
      KeySet::parse(R"({"keys": [{"kty": "oct", "k": "AAAA"}, {"kty": "EC", "crv": "P-256",
    "x": "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU", "y": "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}]})")
          .value();
  const std::string text =
      "eyJhbGciOiJFUzI1NiJ9."
      "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVl"
      "fQ";
  const std::string signature = *from_base64url(
      "DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q");
  CHECK(keys.verify("ES256", "", text, signature).has_value());
  CHECK(keys.verify("ES256", "", text + "x", signature).has_error());
  CHECK(keys.verify("ES256", "other", text, signature).error() == Errc::not_found);
  for (const char* algorithm : {"none", "HS256", "RS256", "ES384"})
    CHECK(keys.verify(algorithm, "", text, signature).has_error());
}

TEST_CASE("jaas: quotes around options are optional, and errors never contain a password") {
  CHECK(parse_jaas(Secret("a.B required\n user_a=\"x \\\"y\\\";\" b = c d='e' ;")).value() ==
        JaasOptions{{"user_a", Secret("x \"y\";")}, {"b", Secret("c")}, {"d", Secret("e")}});
  for (const char* wrong : {"", "a.B;", "a.B required p=\"hidden\"", "a.B required p=\"hidden;",
                            "a.B required hidden;"})
    CHECK(parse_jaas(Secret(wrong)).error().detail.find("hidden") == std::string::npos);
  CHECK(parse_jaas(Secret("a.B required; c.D required;")).has_error());
}

TEST_CASE("sasl: a well-formed message is refused if it is one byte too long") {
  const std::size_t excess = GENERATE(0u, 1u);
  const auto padded = [&](std::string head, std::size_t limit, const std::string& tail = "") {
    head.resize(limit + excess - tail.size(), 'x');
    return head + tail;
  };
  const auto is_malformed = [](const auto& result) {
    return !result && result.error() == Errc::malformed;
  };
  ScramServer server = server_for(sha_256, "user", "salt", "S");
  ScramClient client(sha_256, "user", "C");
  CHECK(is_malformed(ScramServer(server)(padded("n,,n=user,r=C,x=", 8192))) == (excess > 0));
  const std::string challenge = padded(server(client.first_message())->response + ",x=", 8192);
  CHECK(is_malformed(client.final_message(challenge, password(sha_256, "pencil"))) == (excess > 0));
  const std::string wrong_proof = ",p=" + to_base64(std::string(32, 'p'));
  CHECK(is_malformed(server(padded("c=biws,r=CS,x=", 16'384, wrong_proof))) == (excess > 0));
  BearerServer bearer([](std::string_view) { return Identity{"user"}; });
  CHECK(is_malformed(bearer(padded("n,,\1auth=Bearer ", 65'536, "\1\1"))) == (excess > 0));
}

TEST_CASE("sasl: base64 that ends inside a group of four letters is refused") {
  CHECK(from_base64("c2FsdA==") == "salt");
  for (const char* cut : {"c2Fsd", "c2FsdA", "c2FsdA="}) CHECK(!from_base64(cut));
}

}  // namespace faultline::sasl
