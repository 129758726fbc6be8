#include "app/protocols/sql.h"

#include <re2/re2.h>
#include "app/trace/trace.h"

namespace faultline::harness {

ServerKind sql_database(ServerKind own) {
  using namespace request_kinds;
  own.requests = {&sql_commit, &sql_write, &sql_read};
  own.errors = {{&sql_commit, {"serialization_failure"}},
                {&sql_write,
                 {"deadlock", "serialization_failure"},
                 {},
                 {"read_only", "deadlock"},
                 "deadlock"},
                // A query takes locks too, so a migration can make it the victim of a deadlock.
                {&sql_read, {"deadlock"}}};
  own.needs.push_back({"(relation|Table) .* exist", "Use --setup to create the tables."});

  own.query_for = [](const ServerCall& call, const auto&, const auto&,
                     const InputIds&) -> std::string {
    static const RE2 table(
        R"((?i)\b(?:insert\s+(?:ignore\s+)?into|replace\s+into|merge\s+into|copy|update)\s+([\w."`]+))");
    std::string name;
    return RE2::PartialMatch(call.text, table, &name) ? "select * from " + name : "";
  };
  return own;
}

const RequestKind* kind_of_sql(std::string_view statements) {
  static const std::string start = R"((?is)(?:^|;)(?:[\s(]|/\*.*?\*/|--[^\n]*\n)*)";
  static const RE2 commits(start + R"((?:commit|end)\b)", RE2::Latin1);
  static const RE2 writes(
      start + R"((?:with\b.*\b)?(?:insert|update|delete|merge|replace|copy|call|do)\b)",
      RE2::Latin1);
  static const RE2 reads(start + R"((?:select|with|execute)\b)", RE2::Latin1);

  const re2::StringPiece text(statements.data(), statements.size());
  if (RE2::PartialMatch(text, commits)) return &request_kinds::sql_commit;
  if (RE2::PartialMatch(text, writes)) return &request_kinds::sql_write;
  return RE2::PartialMatch(text, reads) ? &request_kinds::sql_read : nullptr;
}

}  // namespace faultline::harness
