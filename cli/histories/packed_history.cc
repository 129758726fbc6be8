#include "cli/histories/packed_history.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/names/printable.h"
#include "broker/protocol/compression.h"
#include "broker/security/sasl/text.h"
#include "reports/html/report.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

// In base64 that is 3.6 MB of a report's 5 MB.
constexpr std::size_t packed_history_bytes_max = 2'700'000;
// A report may come from anybody, and a few bytes can unpack to gigabytes.
constexpr std::size_t unpacked_history_bytes_max = std::size_t{128} << 20;

Error damaged_history(std::string_view problem) {
  return {Errc::malformed, "the history in this report is damaged (" + std::string(problem) +
                               "); ask its author for the history file"};
}

Error missing_history(const reports::Summary& summary) {
  if (!summary.scenario.empty())
    return {Errc::malformed, "this is the report of a run; pass it to `faultline run`"};
  return {Errc::malformed,
          "this report does not contain its history; ask its author for the history file"};
}

}  // namespace

void HistoryPacker::add(std::size_t file, std::string_view bytes) {
  if (!is_whole_ || bytes.empty()) return;
  const Result<Slice> frame = protocol::compress(protocol::Codec::zstd, as_bytes(bytes));
  plain_bytes_ += bytes.size();
  packed_bytes_ += frame ? frame->size() : 0;
  is_whole_ = frame && packed_bytes_ <= packed_history_bytes_max &&
              plain_bytes_ <= unpacked_history_bytes_max;
  if (!is_whole_) return;

  files_.resize(std::max(files_.size(), file + 1));
  files_[file] += as_text(frame->bytes());
}

std::string HistoryPacker::json(std::span<const std::string> names) const {
  if (!is_whole_) return {};
  ENSURE(names.size() == files_.size());
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (std::size_t i = 0; i < files_.size(); ++i)
    json.push_back({{"name", names[i]}, {"zstd", sasl::to_base64(files_[i])}});
  return reports::json_text(json);
}

Result<std::vector<UnpackedFile>> history_in_report(std::string_view page) {
  const reports::Summary summary = TRY(reports::summary_in(page));
  const Result<std::string_view> text = reports::history_json_in(page);
  if (!text) return missing_history(summary);

  const auto json = nlohmann::ordered_json::parse(
      *text, [](int depth, auto, nlohmann::ordered_json&) { return depth <= 2; }, false);
  if (!json.is_array() || json.empty()) return damaged_history("expected a list of files");

  std::vector<UnpackedFile> files;
  std::size_t room = unpacked_history_bytes_max;
  for (const nlohmann::ordered_json& file : json) {
    const auto has_text = [&](const char* key) {
      return file.contains(key) && file[key].is_string();
    };
    if (!has_text("name") || !has_text("zstd")) return damaged_history("expected a file");
    const std::optional<std::string> frames = sasl::from_base64(file["zstd"].get<std::string>());
    if (!frames) return damaged_history("expected base64");

    const Result<Slice> content =
        protocol::decompress(protocol::Codec::zstd, as_bytes(*frames), room);
    if (!content) return damaged_history(content.error().detail);
    room -= content->size();
    files.push_back({printable(file["name"].get<std::string>()), *content});
  }
  return files;
}

}  // namespace faultline::cli
