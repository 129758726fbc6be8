#include "harness/campaign/secret_mask.h"

#include "catch2.h"

namespace faultline::harness {
namespace {

SecretMask mask_for(std::initializer_list<std::string_view> secrets) {
  SecretMask mask;
  for (const std::string_view secret : secrets) mask.add_secret(Secret(std::string(secret)));
  return mask;
}

}  // namespace

TEST_CASE("secret mask: a secret is found however it is escaped, also twice") {
  const SecretMask mask = mask_for({"p\"\xc3\xa4/s'e<c&ret"});
  for (const char* spelling :
       {"p\"\xc3\xa4/s'e<c&ret", R"(p\"\u00e4\/s'e\u003cc&ret)", R"(p\\\"\\u00E4/s'e<c&ret)",
        "p%22%C3%A4%2Fs%27e%3Cc%26ret", "p%2522%25c3%25a4/s'e<c&ret", R"(p"\xc3\xa4/s\'e<c&ret)",
        R"(p&quot;\xc3\xa4/s'e&lt;c&amp;ret)", "p\"\xc3\xa4/s''e<c&ret", "p\" /s'e<c&ret"}) {
    CAPTURE(spelling);
    CHECK(mask.masked("a " + std::string(spelling) + " b") == "a *** b");
  }
  CHECK(mask_for({"key-\xf0\x9f\x94\x91-77"}).masked(R"(key-\ud83d\udd11-77)") == "***");
}

TEST_CASE("secret mask: what only looks like an escape does not hide a secret") {
  CHECK(mask_for({"ab12cd34ef"}).masked("like '%ab12cd34ef%'") == "like '%***%'");
  CHECK(mask_for({"token-1234"}).masked(R"(C:\token-1234)") == R"(C:\***)");
  CHECK(mask_for({"50%41-off&lt;"}).masked("50%41-off&lt;") == "***");
}

TEST_CASE("secret mask: the part of a secret beside an ellipsis is masked") {
  const SecretMask mask = mask_for({"tok-Zq81.xWv7@Lm"});
  CHECK(mask.masked("'1 tok-Zq8...' is lost") == "'1 ***...' is lost");
  CHECK(mask.masked("tok-Zq81...") == "***...");
  CHECK(mask.masked("tok-Zq81.x…") == "***…");
  CHECK(mask.masked("tok-Zq81.xWv7%4...") == "***%4...");
  CHECK(mask.masked("insert... xWv7@Lm)") == "insert... ***)");
  CHECK(mask.masked("...Zq81.x...") == "...***...");
  CHECK(mask.masked("tok-Zq8 and xWv7@Lm, to...") == "tok-Zq8 and xWv7@Lm, to...");
}

TEST_CASE("secret mask: wrapped secrets, their lines and overlapping ones are masked") {
  CHECK(mask_for({"open sesame now"}).masked("open sesame\n    now.") == "***.");
  CHECK(mask_for({"open sesame now"}).masked("# open\n# sesame now.") == "# ***.");
  CHECK(mask_for({"first-line\nsecond-line\n"}).masked("a second-line b") == "a *** b");
  CHECK(mask_for({"abcd1234", "1234wxyz"}).masked("(abcd1234wxyz)") == "(***)");
  CHECK(mask_for({"rollback", "one"}).masked("roll back, one") == "roll back, one");
}

TEST_CASE("secret mask: a short word or number is masked, except inside a longer one") {
  const SecretMask mask = mask_for({"hunter2", "open", "4711"});
  CHECK(mask.masked("xhunter2y open=4711 pin4711") == "x***y ***=*** pin***");
  CHECK(mask.masked(R"(a\nopen u%3Aopen%40db)") == R"(a\n*** u%3A***%40db)");
  CHECK(mask.masked("reopen opened 147110") == "reopen opened 147110");
}

TEST_CASE("secret mask: a history keeps its numbers, and stays JSON lines") {
  CHECK(mask_for({"1234"}).masked_document("{\"offset\":1234}\n{\"error\":\"pin 1234\"}\n") ==
        "{\"offset\":1234}\n{\"error\":\"pin ***\"}\n");
}

TEST_CASE("secret mask: a hex dump shows no secret, also if it has only a part of one") {
  const SecretMask mask = mask_for({"ABCDEFGH"});
  CHECK(mask.masked("sent 00 41 42 43 44 45 46 47 48 0a") == "sent 00 *** 0a");
  CHECK(mask.masked("00 01 41 42 43 44 45") == "00 01 ***");
  CHECK(mask.masked("44 45 46 47 48 0a") == "*** 0a");
  CHECK(mask.masked("41 42 43 44 00 01") == "41 42 43 44 00 01");
}

TEST_CASE("secret mask: a public name is not masked, whenever it becomes known") {
  SecretMask mask = mask_for({"postgres", "http://user:madeup77@partner"});
  mask.add_public(R"(user = "postgres", reads = ["orders-in"], command = "echo http...")");
  mask.add_secret(Secret("orders-in"));
  CHECK(mask.masked("postgres orders-in http... http://user:madeup77@partner") ==
        "postgres orders-in http... ***");
}

TEST_CASE("secret mask: JSON keeps its keys, numbers and escapes") {
  const SecretMask mask = mask_for({"10000000", "warnings", "\"quoted-1", "Bearer-77"});
  CHECK(
      mask.masked_document(
          R"({"warnings": ["a \"quoted-1 warnings"], "ns": 10000000, "Bearer-77": "10000000"})") ==
      R"({"warnings": ["a *** ***"], "ns": 10000000, "***": "***"})");
  CHECK(mask.masked_document("{10000000") == "{***");
}

TEST_CASE("secret mask: a page and an XML file keep their tags, styles and scripts") {
  const SecretMask mask = mask_for({"disabled", "failures"});
  CHECK(mask.masked_document(R"(<?xml ?><a failures="1" message="disabled">failures</a>)") ==
        R"(<?xml ?><a failures="1" message="***">***</a>)");

  const std::string head = R"(<!doctype html><style>.disabled{}</style><p class="disabled">)"
                           R"(<script>if (a<b) disabled = "x";</script>)"
                           R"(<script type="application/json" id="data">)";
  CHECK(mask.masked_document(head + R"(["\u003c/script> disabled"]</script>disabled)") ==
        head + R"(["\u003c/script> ***"]</script>***)");
}

}  // namespace faultline::harness
