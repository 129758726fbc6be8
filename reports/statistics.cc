#include "reports/statistics.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/sort.h"
#include "reports/service_json.h"

namespace faultline::reports {
namespace {

using checkers::Latency;
using checkers::Service;

constexpr std::size_t seeds_kept = 12;  // This limit applies to each outcome.

// The labels are listed in display order.
constexpr std::array<std::string_view, 8> measure_labels{
    "write outage", "read outage", "produce p99", "delivery p99",
    "latency p99",  "duplicated",  "reordered",   "redelivered"};

std::int64_t to_three_digits(std::int64_t value) {
  std::int64_t unit = 1;
  while (value / unit >= 1000) unit *= 10;
  return (value + unit / 2) / unit * unit;
}

std::string three_digit_time(Duration time) {
  const auto ns = static_cast<double>(to_three_digits(time.count()));
  return ns >= 1e9 ? fmt::format("{:g} s", ns / 1e9) : fmt::format("{:g} ms", ns / 1e6);
}

template <class Key>
void add_counts(std::map<Key, std::uint64_t>& sums, const std::map<Key, std::uint64_t>& counts) {
  for (const auto& [key, count] : counts) sums[key] += count;
}

// Adds each item to the sum with the same key. An item with a new key starts a new sum.
template <class T, class Add>
void add_by_key(std::vector<T>& sums, const std::vector<T>& items, std::string T::* key, Add add) {
  for (const T& item : items) {
    const auto sum = std::ranges::find(sums, item.*key, key);
    if (sum == sums.end()) {
      sums.push_back(item);
    } else {
      add(*sum, item);
    }
  }
}

void add_outcome(OutcomeCount& sum, const OutcomeCount& more) {
  sum.runs += more.runs;
  sum.seeds.insert(sum.seeds.end(), more.seeds.begin(), more.seeds.end());
  sort_range(sum.seeds);
  sum.seeds.resize(std::min(sum.seeds.size(), seeds_kept));
}

void add_distribution(Distribution& sum, const Distribution& more) {
  add_counts(sum.runs, more.runs);
  // In a tie the lower seed wins, so that the order of additions does not matter.
  if (more.worst < sum.worst || (more.worst == sum.worst && sum.worst_seed <= more.worst_seed))
    return;
  sum.worst = more.worst;
  sum.worst_seed = more.worst_seed;
}

}  // namespace

std::uint64_t Distribution::size() const {
  std::uint64_t size = 0;
  for (const auto& [value, count] : runs) size += count;
  return size;
}

std::int64_t Distribution::percentile(std::size_t percent) const {
  const std::uint64_t rank = checkers::nearest_rank(size(), percent);
  std::uint64_t seen = 0;
  for (const auto& [value, count] : runs) {
    seen += count;
    if (seen > rank) return value;
  }
  return worst;
}

std::string Distribution::text(std::int64_t value) const {
  return is_time ? three_digit_time(Duration(value)) : std::to_string(value);
}

std::string Distribution::summary() const {
  return fmt::format("median {}, p90 {}, worst {}{}", text(percentile(50)), text(percentile(90)),
                     text(worst), worst_seed ? fmt::format(" (seed {})", *worst_seed) : "");
}

Statistics& Statistics::operator+=(const Statistics& other) {
  add_by_key(outcomes, other.outcomes, &OutcomeCount::verdict, add_outcome);
  add_counts(broken, other.broken);
  add_counts(tolerated, other.tolerated);
  add_counts(faults, other.faults);
  add_by_key(examined, other.examined, &checkers::Examined::noun,
             [](auto& sum, const auto& more) { sum.count += more.count; });
  add_by_key(distributions, other.distributions, &Distribution::label, add_distribution);

  sort_range(outcomes, {}, &OutcomeCount::verdict);
  sort_range(examined, {}, &checkers::Examined::noun);
  sort_range(distributions, {},
             [](const Distribution& one) { return std::ranges::find(measure_labels, one.label); });
  return *this;
}

std::uint64_t Statistics::runs() const {
  std::uint64_t runs = 0;
  for (const OutcomeCount& outcome : outcomes) runs += outcome.runs;
  return runs;
}

std::vector<Distribution> distributions_of(const Service& service,
                                           std::optional<std::uint64_t> seed) {
  std::vector<Distribution> all;
  auto label = measure_labels.begin();
  const auto add_time = [&](bool measured, Duration time) {
    if (measured)
      all.push_back(
          {std::string(*label), true, {{to_three_digits(time.count()), 1}}, time.count(), seed});
    ++label;
  };
  const auto add_count = [&](bool measured, std::uint64_t records) {
    const auto value = static_cast<std::int64_t>(records);
    if (measured) all.push_back({std::string(*label), false, {{value, 1}}, value, seed});
    ++label;
  };

  // These calls must follow the order of `measure_labels`.
  add_time(service.has_writers, service.write_outage);
  add_time(service.has_readers, service.read_outage);
  for (const Latency& latency :
       {service.produce_latency, service.end_to_end_latency, service.operation_latency})
    add_time(latency.samples > 0, latency.p99);
  add_count(service.is_log, service.duplicated);
  add_count(service.is_log, service.reordered);
  add_count(service.delivered > 0, service.redelivered);
  return all;
}

std::vector<Row> service_rows(const Service& service) {
  std::vector<Row> rows;
  std::vector<std::string> outages;
  if (service.has_writers)
    outages.push_back(three_digit_time(service.write_outage) + " without writes");
  if (service.has_readers)
    outages.push_back(three_digit_time(service.read_outage) + " without reads");
  if (!outages.empty()) rows.push_back(list_row("outage", outages));

  const auto add_latency = [&](const char* label, const Latency& latency,
                               std::string_view meaning) {
    if (latency.samples == 0) return;
    rows.push_back(
        {label,
         fmt::format("median {}, p99 {}, worst {} {}", three_digit_time(latency.median),
                     three_digit_time(latency.p99), three_digit_time(latency.worst), meaning)});
  };
  add_latency("produce", service.produce_latency, "from send to acknowledgement");
  add_latency("delivery", service.end_to_end_latency, "from send to first read");
  add_latency("latency", service.operation_latency, "from request to response");

  if (!service.is_log) return rows;
  rows.push_back({"records", fmt::format("{} duplicated, {} reordered", service.duplicated,
                                         service.reordered)});
  if (service.delivered > 0)
    rows.back().text += fmt::format(", {} of {} given to a group more than once",
                                    service.redelivered, service.delivered);
  for (const checkers::ReaderService& reader : service.readers) {
    rows.push_back({std::string(reader_label),
                    fmt::format("{} read {} records and skipped {}; worst lag {}", reader.name,
                                reader.read, reader.skipped, reader.worst_lag)});
    if (reader.latency.samples > 0)
      rows.back().text += ", p99 delivery " + three_digit_time(reader.latency.p99);
  }
  return rows;
}

std::vector<Row> distribution_rows(const Statistics& statistics) {
  std::vector<Row> rows;
  std::vector<std::string> absent;
  for (const Distribution& distribution : statistics.distributions) {
    if (distribution.is_time || distribution.worst > 0) {
      rows.push_back({distribution.label, distribution.summary()});
    } else {
      absent.push_back("none " + distribution.label);
    }
  }
  if (!absent.empty()) rows.push_back(list_row("records", absent));
  return rows;
}

void list_fields(const JsonFields& field, OutcomeCount& it) {
  field("verdict", it.verdict)("runs", it.runs)("seeds", it.seeds);
}
void list_fields(const JsonFields& field, Distribution& it) {
  field("label", it.label)("is_time", it.is_time)("runs", it.runs)("worst", it.worst)(
      "worst_seed", it.worst_seed);
}
void list_fields(const JsonFields& field, Statistics& it) {
  field("outcomes", it.outcomes)("broken", it.broken)("tolerated", it.tolerated)("faults",
                                                                                 it.faults);
  field("examined", it.examined)("distributions", it.distributions);
  if (!field.reading) return;
  // Drop distributions that are empty or have values out of range.
  std::erase_if(it.distributions, [](const Distribution& one) {
    return one.size() == 0 || one.runs.begin()->first < 0 ||
           one.runs.rbegin()->first > Duration::max().count() / 1000;
  });
}

}  // namespace faultline::reports
