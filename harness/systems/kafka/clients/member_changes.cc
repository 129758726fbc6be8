#include "harness/systems/kafka/clients/member_changes.h"

#include <array>
#include <span>
#include <utility>

#include "broker/client/consumer/assignors.h"

namespace faultline::harness {
namespace {

// Other changes meet a rebalance that is still in progress.
constexpr Ratio held_changes{2, 3};
// With so few, members both share a pattern and bring one that their group has not seen.
constexpr std::int64_t pattern_spellings = 3;

GroupRoster::Seat& seat_in(GroupRoster& roster, const Members& spec, const std::string& node,
                           std::vector<std::string> topics) {
  MemberChoice first{.topics = std::move(topics)};
  if (spec.regex) first.form = MemberChoice::Form::pattern;
  if (spec.assignor == Assignor::range) first.assignor = Assignor::range;
  return roster.seats.try_emplace(node, GroupRoster::Seat{std::move(first)}).first->second;
}

client::Subscription subscription_of(const MemberChoice& choice, GroupProtocol protocol) {
  client::Subscription subscription{.topics = choice.topics};
  if (protocol != GroupProtocol::consumer) {
    if (choice.assignor == Assignor::uniform) subscription.assignor = client::cooperative_assignor;
    return subscription;
  }

  if (choice.assignor)
    subscription.assignor = choice.assignor == Assignor::range ? "range" : "uniform";
  if (choice.form == MemberChoice::Form::list) return subscription;
  const auto rest = choice.topics.begin() + (choice.form == MemberChoice::Form::both ? 1 : 0);
  subscription.topics = {choice.topics.begin(), rest};
  subscription.pattern = pattern_of({rest, choice.topics.end()});
  if (choice.spelling > 0) *subscription.pattern += "|#" + std::to_string(choice.spelling);
  return subscription;
}

}  // namespace

// No topic has a '#' in its name.
std::string pattern_of(const std::vector<std::string>& topics) {
  std::string pattern;
  for (const std::string& topic : topics)
    pattern += (pattern.empty() ? "\\Q" : "|\\Q") + topic + "\\E";
  return pattern.empty() ? "#" : pattern;
}

MemberChanges::MemberChanges(const WorkloadState& state, const Members& spec, GroupRoster& roster,
                             const std::string& node, std::vector<std::string> first_topics,
                             RandomStream random, bool follows_steps)
    : state_(state),
      spec_(spec),
      all_topics_(topics_read_by(state.scenario, spec)),
      follows_steps_(follows_steps),
      roster_(roster),
      seat_(seat_in(roster, spec, node, std::move(first_topics))),
      random_(random) {}

client::Subscription MemberChanges::join(GroupProtocol protocol) {
  const bool replaces_consumer = seat_.has_joined && has_patterns();
  const bool returns = std::exchange(seat_.has_lived, true);
  seat_.protocol = protocol;
  seat_.is_live = true;
  seat_.has_joined = false;
  for (const SubscriptionChange what : spec_.changes) {
    if (!samples_changes() || random_.chance({1, 2})) continue;
    change(what);
    // A heartbeat cannot take back its member's assignor, so only a new member goes without one.
    if (what == SubscriptionChange::assignor && random_.chance({1, 3}))
      seat_.choice.assignor.reset();
  }
  if (roster_.has_verdict) choose_all_topics();
  client::Subscription subscription = announce(seat_.choice);

  // A classic group of Apache Kafka does not rebalance when a static member returns with other
  // topics. So the member first joins with yet others, and then changes them while it lives.
  has_provisional_topics_ = state_.traits.may_respond_like_kafka && spec_.is_static &&
                            !has_patterns() && !replaces_consumer && returns &&
                            seat_.has_new_topics && all_topics_.size() > 1;
  if (!has_provisional_topics_) return subscription;
  MemberChoice provisional = seat_.choice;
  provisional.topics = other_topics(provisional.topics);
  return announce(provisional);
}

std::optional<client::Subscription> MemberChanges::next(bool is_joined) {
  seat_.has_joined = seat_.has_joined || is_joined;
  if (has_provisional_topics_) {
    if (!is_joined) return std::nullopt;
    has_provisional_topics_ = false;
    roster_.is_held = true;
  } else if (roster_.has_verdict && seat_.topics != all_topics_) {
    choose_all_topics();
  } else if (samples_changes() && !roster_.is_held && state_.now() >= next_change_) {
    change(random_.pick(std::span<const SubscriptionChange>(spec_.changes)));
  } else {
    return std::nullopt;
  }
  return announce(seat_.choice);
}

std::optional<client::Subscription> MemberChanges::choose(MemberChoice choice) {
  seat_.choice = std::move(choice);
  has_provisional_topics_ = false;
  return seat_.is_live ? std::optional(announce(seat_.choice)) : std::nullopt;
}

void MemberChanges::leave() {
  seat_.is_live = false;
  seat_.owned.clear();
}

// Returns at least one topic. If the table has only one, it may be the same.
std::vector<std::string> MemberChanges::other_topics(const std::vector<std::string>& topics) {
  std::vector<std::string> others;
  while (others.empty() || (others == topics && all_topics_.size() > 1)) {
    others = all_topics_;
    std::erase_if(others, [this](const std::string&) { return random_.chance({1, 2}); });
  }
  return others;
}

void MemberChanges::change(SubscriptionChange what) {
  using enum MemberChoice::Form;
  MemberChoice& choice = seat_.choice;
  switch (what) {
    case SubscriptionChange::topics:
      choice.topics = other_topics(choice.topics);
      if (has_patterns() && choice.form == pattern && random_.chance({1, 3})) choice.topics.clear();
      break;
    case SubscriptionChange::pattern: {
      static constexpr std::array forms{list, pattern, pattern, both};
      choice.form = random_.pick(std::span<const MemberChoice::Form>(forms));
      choice.spelling = random_.between(std::int64_t{0}, pattern_spellings - 1);
      break;
    }
    case SubscriptionChange::assignor:
      choice.assignor = choice.assignor == Assignor::range ? Assignor::uniform : Assignor::range;
      break;
  }
}

void MemberChanges::choose_all_topics() {
  seat_.choice.topics = all_topics_;
  seat_.choice.form = MemberChoice::Form::list;
}

// Completes `choice`, and enters it into the roster.
client::Subscription MemberChanges::announce(MemberChoice& choice) {
  const bool may_be_empty = has_patterns() && choice.form == MemberChoice::Form::pattern;
  if (choice.topics.empty() && !may_be_empty) choice.topics = all_topics_;
  seat_.has_new_topics = seat_.has_new_topics || choice.topics != seat_.topics;
  seat_.topics = choice.topics;
  client::Subscription subscription = subscription_of(choice, seat_.protocol);
  // Both enums list their values in the same order.
  seat_.assignors = subscription.assignors(static_cast<client::GroupProtocol>(seat_.protocol));

  ++roster_.changes;
  if (random_.chance(held_changes)) roster_.is_held = true;
  next_change_ =
      after(state_.now(), random_.between(spec_.change_every.low, spec_.change_every.high));
  return subscription;
}

}  // namespace faultline::harness
