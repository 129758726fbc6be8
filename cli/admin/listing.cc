#include "cli/admin/listing.h"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <cctype>

#include "base/check.h"
#include "cli/common/json_with_names.h"
#include "cli/common/table.h"

namespace faultline::cli {
namespace {

using nlohmann::ordered_json;

std::string cell_text(const ordered_json& cell) {
  if (cell.empty()) return "";
  if (cell.is_string()) return cell.get<std::string>();
  if (cell.is_primitive()) return json_with_names(cell);
  std::vector<std::string> parts;
  for (const auto& item : cell.items()) {
    parts.push_back((cell.is_object() ? cell_text(item.key()) + ":" : "") +
                    cell_text(item.value()));
  }
  return fmt::format("{}", fmt::join(parts, cell.is_object() ? " " : ","));
}

}  // namespace

void Listing::add(const std::vector<ordered_json>& cells) {
  ENSURE(cells.size() == keys_.size());
  ordered_json& row = rows_.emplace_back();
  for (std::size_t i = 0; i < cells.size(); ++i) row[keys_[i]] = cells[i];
}

void Listing::print(bool json) const {
  if (json) return fmt::print("{}\n", json_with_names(rows_, 2));
  std::vector<std::string> heads = keys_;
  for (std::string& head : heads) {
    for (char& letter : head)
      letter =
          letter == '_' ? '-' : static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }

  Table table(std::move(heads));
  for (const ordered_json& row : rows_) {
    std::vector<std::string> cells;
    for (const ordered_json& cell : row) cells.push_back(cell_text(cell));
    table.add_marking_empty(std::move(cells));
  }
  table.print();
}

void Listing::print_with(const std::vector<std::pair<std::string, Listing>>& details,
                         bool json) const {
  ENSURE(rows_.size() == 1);
  if (json) {
    ordered_json whole = rows_.front();
    for (const auto& [name, listing] : details) whole[name] = listing.rows_;
    return fmt::print("{}\n", json_with_names(whole, 2));
  }

  print(false);
  for (const auto& [name, listing] : details) {
    if (listing.rows_.empty()) continue;
    fmt::print("\n");
    listing.print(false);
  }
}

}  // namespace faultline::cli
