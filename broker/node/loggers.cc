#include "broker/node/loggers.h"

#include <algorithm>
#include <array>

namespace faultline {
namespace {

constexpr const char* root_logger = "root";
constexpr std::array logger_names{
    root_logger, "auth", "broker",    "client", "cluster", "control",  "fetcher", "isr",
    "log",       "node", "partition", "quorum", "repair",  "replicas", "server",  "tls"};

struct LevelWord {
  std::string_view word;
  TraceLevel level;
};
// Kafka has no notice level, so WARN includes notices. The rows after ERROR map each level without
// an exact equivalent to the nearest level.
constexpr std::array level_words{
    LevelWord{"DEBUG", TraceLevel::debug}, LevelWord{"INFO", TraceLevel::info},
    LevelWord{"WARN", TraceLevel::notice}, LevelWord{"ERROR", TraceLevel::error},
    LevelWord{"TRACE", TraceLevel::debug}, LevelWord{"FATAL", TraceLevel::error},
    LevelWord{"WARN", TraceLevel::warning}};

std::optional<TraceLevel> level_named(std::string_view word) {
  const auto* found = std::ranges::find(level_words, word, &LevelWord::word);
  return found == level_words.end() ? std::nullopt : std::optional(found->level);
}

}  // namespace

Loggers::Loggers(Trace& trace) : trace_(trace) {
  own_levels_[root_logger] =
      std::ranges::find(level_words, trace.threshold(), &LevelWord::level)->word;
}

std::map<std::string, std::string> Loggers::levels() const {
  std::map<std::string, std::string> levels = own_levels_;
  for (const char* name : logger_names) levels.try_emplace(name, own_levels_.at(root_logger));
  return levels;
}

Outcome<> Loggers::check(std::string_view logger, const std::optional<std::string>& level) {
  if (std::ranges::count(logger_names, logger) == 0) {
    return ApiError(ErrorCode::invalid_config,
                    "there is no such logger; describe the broker's loggers to see their names");
  }
  if (!level && logger == root_logger)
    return ApiError(ErrorCode::invalid_request, "the root logger needs a level");
  if (level && !level_named(*level))
    return ApiError(ErrorCode::invalid_config, "expected TRACE, DEBUG, INFO, WARN, ERROR or FATAL");
  return {};
}

void Loggers::set(const std::string& logger, const std::optional<std::string>& level) {
  own_levels_.erase(logger);
  if (level) own_levels_[logger] = *level;
  Trace::Thresholds thresholds;
  for (const auto& [name, word] : own_levels_) thresholds[name] = *level_named(word);
  trace_.set_threshold(thresholds.at(root_logger), thresholds);
}

}  // namespace faultline
