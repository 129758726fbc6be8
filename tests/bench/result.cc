#include "tests/bench/result.h"

#include <algorithm>
#include <cstdio>

namespace faultline::bench {
namespace {

std::string number(double value) {
  char text[64];
  std::snprintf(text, sizeof text, value >= 1000 ? "%.0f" : "%.3g", value);
  return text;
}

std::string goal(const Metric& metric) {
  std::string text;
  if (metric.at_least != 0) text = "at least " + number(metric.at_least);
  if (metric.at_most != 0) text = "at most " + number(metric.at_most);
  if (metric.at_most_raws != 0)
    text += (text.empty() ? "at most " : ", ") + number(metric.at_most_raws) + "x raw";
  return text;
}

std::string raw_limit(const Metric& metric) { return metric.raw == 0 ? "" : number(metric.raw); }

std::string line(const char* name, const char* value, const char* unit, const std::string& goal,
                 const std::string& raw, const char* verdict) {
  char text[256];
  std::snprintf(text, sizeof text, "%-52s %10s %-12s %-22s %10s %s\n", name, value, unit,
                goal.c_str(), raw.c_str(), verdict);
  return text;
}

std::string json_number(const char* name, double value) {
  return value == 0 ? "" : ",\"" + std::string(name) + "\":" + number(value);
}

}  // namespace

bool BenchResult::holds() const {
  return std::all_of(metrics.begin(), metrics.end(),
                     [](const Metric& metric) { return metric.holds(); });
}

std::string BenchResult::to_text() const {
  std::string text = line("figure", "measured", "unit", "goal", "raw limit", "");
  for (const Metric& metric : metrics) {
    text += line(metric.name.c_str(), number(metric.value).c_str(), metric.unit.c_str(),
                 goal(metric), raw_limit(metric), metric.holds() ? "" : "MISSED");
  }
  for (const std::string& note : notes) text += note + "\n";
  return text;
}

std::string BenchResult::to_json() const {
  std::string json = "{\"name\":\"" + name + "\",\"figures\":[";
  for (const Metric& metric : metrics) {
    if (&metric != &metrics.front()) json += ",";
    json += "{\"name\":\"" + metric.name + "\",\"value\":" + number(metric.value) + ",\"unit\":\"" +
            metric.unit + "\"";
    json += json_number("at_least", metric.at_least) + json_number("at_most", metric.at_most);
    json += json_number("raw", metric.raw) + json_number("at_most_raws", metric.at_most_raws);
    json += std::string(",\"holds\":") + (metric.holds() ? "true" : "false") + "}";
  }
  json += "],\"notes\":[";
  for (const std::string& note : notes)
    json += (&note == &notes.front() ? "\"" : ",\"") + note + "\"";
  return json + "]}";
}

}  // namespace faultline::bench
