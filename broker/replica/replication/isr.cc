#include "broker/replica/replication/isr.h"

#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"

namespace faultline::replication {

bool Isr::in_maximal(BrokerId id) const {
  if (contains(committed_.isr, id) || contains(doubtful_, id)) return true;
  return pending_.has_value() &&
         std::any_of(pending_->isr.begin(), pending_->isr.end(),
                     [&](const IsrMember& member) { return member.broker == id; });
}

BrokerIds Isr::maximal() const {
  BrokerIds ids = committed_.isr;
  const auto add = [&](BrokerId id) {
    if (!contains(ids, id)) ids.push_back(id);
  };
  for (const BrokerId id : doubtful_) add(id);
  if (pending_) {
    for (const IsrMember& member : pending_->isr) add(member.broker);
  }
  return ids;
}

IsrProposal Isr::propose(std::vector<IsrMember> isr) {
  ENSURE(may_propose());
  pending_ = IsrProposal{++last_number_, committed_.leader_epoch, committed_.partition_epoch,
                         std::move(isr)};
  in_flight_ = pending_->number;
  sent_again_ = false;
  return *pending_;
}

std::optional<IsrProposal> Isr::on_response(const IsrResponse& response) {
  if (in_flight_ != response.number) return std::nullopt;

  const bool overtaken = !pending_.has_value();
  if (overtaken) reachable(probes::isr_answer_overtaken);
  // Newer metadata may have arrived before the response and settled the proposal. The response must
  // still complete the request (KAFKA-12751).
  if (bug(bugs::kafka_12751) && overtaken) return std::nullopt;
  in_flight_.reset();
  if (overtaken) return std::nullopt;

  switch (response.kind) {
    case IsrResponse::Kind::accepted: commit(response); return std::nullopt;
    case IsrResponse::Kind::ineligible_replica:
      reachable(probes::isr_member_ineligible);
      if (sent_again_ || response.repeated) doubtful_ = maximal();
      pending_.reset();
      return std::nullopt;
    case IsrResponse::Kind::retriable:
      reachable(probes::isr_proposal_repeated);
      in_flight_ = pending_->number;
      sent_again_ = true;
      return pending_;
    case IsrResponse::Kind::refused: return std::nullopt;
  }
  return std::nullopt;
}

void Isr::commit(const IsrResponse& response) {
  if (response.leader_epoch != committed_.leader_epoch ||
      response.partition_epoch < committed_.partition_epoch)
    return;
  committed_.partition_epoch = response.partition_epoch;
  committed_.isr = response.isr;
  committed_.recovering = false;  // Every proposal declares that the leader has recovered.
  settle();
}

void Isr::settle() {
  pending_.reset();
  doubtful_.clear();
}

bool Isr::learned(const PartitionState& state) {
  ENSURE(state.leader_epoch == committed_.leader_epoch);
  if (state.partition_epoch <= committed_.partition_epoch) return false;
  committed_ = state;
  settle();
  return true;
}

}  // namespace faultline::replication
