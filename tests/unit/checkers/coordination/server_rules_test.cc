#include "checkers/coordination/server_rules.h"

#include "catch2.h"

namespace faultline::coordination {
namespace {

TEST_CASE("server rules: only the next request of the newest connection takes effect") {
  using Kind = SessionFence::Kind;
  SessionFence fence;
  fence.opened(1, {0, 7});
  REQUIRE(!fence.applied("s", Kind::resume, 1, {0, 0}));
  for (std::int64_t epoch = 0; epoch < 3; ++epoch) {
    CHECK(SessionFence(fence).applied("s", Kind::expire, 1, {epoch, 0}).has_value() ==
          (epoch != 1));
    for (const std::int64_t sequence : {0, 1, 2, 8})
      CHECK(SessionFence(fence).applied("s", Kind::request, 1, {epoch, sequence}).has_value() ==
            (epoch != 1 || sequence != 1));
  }
  fence.ended(1);
  CHECK(fence.applied("s", Kind::request, 1, {1, 1}));
}

TEST_CASE("server rules: the stat of a znode follows from the transactions") {
  RebuiltTree model(DerivedTree{{"/", {}}});
  model.apply({.zxid = 1, .changes = {{EventType::created, "/a", 9}, {EventType::created, "/b"}}});
  model.apply(
      {.zxid = 2, .changes = {{EventType::data_changed, "/a"}, {EventType::deleted, "/b"}}});
  DerivedTree held{{"/", {.pzxid = 2, .cversion = 3, .children = 1}},
                   {"/a", {.czxid = 1, .mzxid = 2, .pzxid = 1, .version = 1, .owner = 9}}};
  CHECK(!model.compare("s", held));
  held["/b"] = {};
  CHECK(model.compare("s", held).value().subject.name == "/b");
  held["/"].pzxid = 1;
  CHECK(model.compare("s", held).value().subject.name == "/");
}

}  // namespace
}  // namespace faultline::coordination
