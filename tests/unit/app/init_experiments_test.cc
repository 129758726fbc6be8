// Tests what `init` concludes from its experiments, and from the shape of a Compose file.
#include "app/init/id_variants.h"
#include "app/init/output_roles.h"
#include "app/project/compose_network.h"
#include "app/project/dockerfile.h"
#include "app/project/file_watchers.h"
#include "catch2.h"

namespace faultline::harness {

TEST_CASE("init: an output is in doubt only if something speaks against the record") {
  Observation idle;
  Observation good;
  DamagedRuns damaged;
  ComparedRuns runs{idle, good, damaged};
  good.outputs = damaged.malformed.outputs = {"failed-logins"};
  CHECK(doubt_about(good.outputs, runs).empty());

  SECTION("an error that comes only with input") {
    idle.errors = good.errors = {{"a", "WARN a"}};
    CHECK(doubt_about(good.outputs, runs).empty());
    idle.errors.clear();
  }
  SECTION("a parser") { runs.decodes_json = true; }
  SECTION("a database without a write") { good.used_databases = {"postgres"}; }
  CHECK_FALSE(doubt_about(good.outputs, runs).empty());

  damaged.malformed.outputs.clear();
  CHECK(doubt_about(good.outputs, runs).empty());
}

TEST_CASE("init: results, retries and counters have no dead letters") {
  Observation good;
  Observation failed;
  good.outputs = {"audit"};
  failed.outputs = {"audit", "attic", "rabbitmq:later"};
  failed.other_outputs = {"redis:hgetall errors"};
  failed.retry_outputs = {"rabbitmq:later"};
  CHECK(outputs_of_failure(failed, good) == std::set<std::string>{"attic"});
}

TEST_CASE("init: an alert about an outage is no dead letter") {
  Observation failed;
  failed.outputs = {"attic"};
  failed.other_outputs = {"pager"};
  CHECK(outputs_of_failure(without_effects_of_outage(failed), {}) ==
        std::set<std::string>{"attic"});
}

TEST_CASE("init: one member is varied at a time, in the form of its value") {
  const Sample sample =
      samples_in("", R"({"shop_id":7,"n":1,"a":{"ref":"R-12"},"on":"2020-01-01"})").at(0);
  CHECK(id_variants(sample, false) ==
        std::vector<std::string>{
            R"({"shop_id":7,"n":1,"a":{"ref":"R-{{number}}"},"on":"2020-01-01"})",
            R"({"shop_id":{{number}},"n":1,"a":{"ref":"R-{{number}}"},"on":"2020-01-01"})",
            R"({"shop_id":7,"n":{{number}},"a":{"ref":"R-12"},"on":"2020-01-01"})"});
  CHECK(id_variants(sample, true).size() == 2);
  CHECK(id_variants(samples_in("", R"({"id":"12"})").at(0), true).at(0) ==
        R"({"id":"{{number}}"})");
  CHECK(id_variants({"", R"({"id":"{{id}}","h":"abcdef0123"})"}, true) ==
        std::vector<std::string>{R"({"id":"{{id}}","h":"abcd{{id}}"})",
                                 R"({"id":"{{id}}","h":"abc{{number}}"})"});
  CHECK(id_variants({"", "line {{id}}"}, false).empty());
}

TEST_CASE("init: servers are one cluster only if a setting joins them") {
  const std::pair<const char*, bool> cases[] = {{"redis-server --replicaof main 6379", true},
                                                {"--routes=nats://main:6222", true},
                                                {"pg_basebackup -h main -D /data", true},
                                                {"--replicaof main-2 6379", false},
                                                {"--requirepass main", false},
                                                {"--routes=main://other:6222", false}};
  for (const auto& [command, is_joined] : cases) {
    const ComposeService first{.name = "a", .command = command, .hosts = {"a"}};
    const ComposeService second{.name = "main", .hosts = {"main"}};
    const ComposeService* both[] = {&first, &second};
    CHECK(cluster_leaders(both, {}) == std::vector<std::size_t>{is_joined ? 1U : 0U, 1});
  }
}

TEST_CASE("init: a shared env file does not join servers") {
  ComposeService first{.name = "a", .hosts = {"a"}};
  ComposeService second{.name = "main", .hosts = {"main"}};
  first.values["DB_PRIMARY_HOST"] = "main";
  first.origins["DB_PRIMARY_HOST"] = ".env";
  const ComposeService* both[] = {&first, &second};
  CHECK(cluster_leaders(both, {}) == std::vector<std::size_t>{1, 1});
  second.values = first.values;
  second.origins = first.origins;
  CHECK(cluster_leaders(both, {}) == std::vector<std::size_t>{0, 1});
}

TEST_CASE("init: a command loses its file watcher, and nothing else") {
  const std::pair<const char*, const char*> cases[] = {
      {"npx nodemon -L --watch src src/a.js", "node src/a.js"},
      {"nodemon --exec 'python -u' a.py", "python -u a.py"},
      {"npm run dev", "ts-node a.ts"},
      {"node --watch a.js", "node a.js"},
      {"python -m uvicorn a:b --reload --reload-dir x --port 1", "python -m uvicorn a:b --port 1"},
      {"watchmedo auto-restart -p '*.py' -- celery worker", "celery worker"},
      {"watchfiles --filter python 'python a.py' src", "python a.py"},
      {"CompileDaemon '--build=go build' --command=./a", "./a"},
      {"air -c .air.toml", ""},
      {"nodemon", ""},
      {"npm start", "unchanged"},
      {"node a.js --watch", "unchanged"},
      {"./ship --by air --reload", "unchanged"}};
  const std::string package =
      R"({"scripts": {"dev": "ts-node-dev --respawn a.ts", "start": "node a"}})";
  for (const auto& [command, expected] : cases)
    CHECK(without_file_watcher(shell_words(command), package).value_or(shell_words("unchanged")) ==
          shell_words(expected));
}

}  // namespace faultline::harness
