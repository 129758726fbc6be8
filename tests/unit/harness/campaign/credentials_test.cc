// Tests which values of variables count as secrets.
#include "harness/campaign/credentials.h"

#include <algorithm>

#include "catch2.h"

namespace faultline::harness {
namespace {

bool has_credential(const std::vector<Secret>& secrets, const char* value) {
  return std::ranges::count(secrets, Secret(value)) > 0;
}

TEST_CASE("credentials: a variable of the shell is a secret only under the name of a credential") {
  for (const char* name : {"GITHUB_TOKEN", "PGPASSWORD", "SECRET_KEY_BASE", "api_key", "MYSQL_PWD",
                           "DB_PASS", "TOKEN_2"})
    CHECK(has_credential(credentials_in_variable(name, Secret("value")), "value"));
  for (const char* name : {"PWD", "OLDPWD", "MAX_TOKENS", "TOKEN_FILE", "KEY_SERIALIZER",
                           "SSH_AUTH_SOCK", "MONKEY", "SORT_KEY"})
    CHECK(credentials_in_variable(name, Secret("value")).empty());
  CHECK(credentials_in_variable("USE_TOKEN", Secret("True")).empty());
}

TEST_CASE("credentials: a short passed value is a secret unless it is an ordinary setting") {
  for (const char* value : {"hunter2", "xKqP", "p@ss", "production"})
    CHECK(has_credential(secrets_in_variable("ANY", Secret(value)), value));
  for (const char* value : {"debug", "INFO", "5000", "500ms", "redis-0", "1.2.3"})
    CHECK(secrets_in_variable("ANY", Secret(value)).empty());
  CHECK(has_credential(secrets_in_variable("PASSWORD", Secret("letmein")), "letmein"));
}

TEST_CASE("credentials: passwords are found in URLs, options and JAAS entries") {
  const std::vector<Secret> found =
      passwords_in(R"(amqp://a:o%40ne@x?token=two Module password="th ree" user_bob="four";)");
  for (const char* password : {"o@ne", "two", "th ree", "four"})
    CHECK(has_credential(found, password));
  CHECK(passwords_in("/usr/bin:/bin http://host:80/path ssh://git@host").empty());
}

TEST_CASE("credentials: passwords are found after the options of a command") {
  const std::vector<Secret> found = passwords_in_command(
      R"(sshpass -p one ssh a; curl -u admin:two -H "Authorization: Bearer three" --token 'fo ur')");
  for (const char* password : {"one", "two", "three", "fo ur"})
    CHECK(has_credential(found, password));
  CHECK(passwords_in_command("ssh -p 2222 kafka1 systemctl restart kafka").empty());
}

}  // namespace
}  // namespace faultline::harness
