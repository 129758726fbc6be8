// The errors with which a database refuses a statement. The server itself raises them, because the
// statement is replaced by one that fails. So the transaction is in the state that the error means.
//
// Sources: "PostgreSQL Error Codes" in its manual, and "MariaDB Error Code Reference".
#pragma once

#include <array>
#include <string_view>

namespace faultline::harness {

struct SqlError {
  std::string_view name;  // As in a fault's `error`.
  std::string_view postgres_state;
  std::string_view postgres_message;
  int mysql_number;
  std::string_view mysql_state;
  std::string_view mysql_message;
  bool ends_mysql_transaction;
};

namespace sql_errors {
inline constexpr SqlError deadlock{
    "deadlock", "40P01", "deadlock detected",
    1213,       "40001", "Deadlock found when trying to get lock; try restarting transaction",
    true};
inline constexpr SqlError serialization_failure{
    "serialization_failure",
    "40001",
    "could not serialize access due to concurrent update",
    1020,
    "HY000",
    "Record has changed since last read",
    true};
inline constexpr SqlError read_only{
    "read_only",
    "25006",
    "cannot execute this statement in a read-only transaction",
    1290,
    "HY000",
    "The server is running with the --read-only option so it cannot execute this statement",
    false};
inline constexpr SqlError check_violation{
    "check_violation",   "23514", "new row violates a check constraint", 4025, "23000",
    "CONSTRAINT failed", false};

inline constexpr std::array all{deadlock, serialization_failure, read_only, check_violation};

/// An empty name means a deadlock. Returns nullptr for an unknown name.
inline const SqlError* named(std::string_view name) {
  for (const SqlError& error : all) {
    if (error.name == name || name.empty()) return &error;
  }
  return nullptr;
}
}  // namespace sql_errors

}  // namespace faultline::harness
