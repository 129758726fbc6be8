#include "quorum/node/own_address.h"

#include "codec/text_checkpoint.h"

namespace faultline::quorum {
namespace {

constexpr std::size_t address_file_bytes_max = 4096;
// This limit is needed because an inquiry can name any address.
constexpr std::size_t own_addresses_max = 16;

bool binds_all_addresses(const Endpoint& listener) {
  return listener.host == "0.0.0.0" || listener.host == "::";
}

std::string address_file(const NodeConfig& config) { return config.directory + "/address"; }

}  // namespace

OwnAddress::OwnAddress(const NodeConfig& config) {
  if (config.listener) bound_ = to_string(*config.listener);
  if (const auto own = config.bootstrap.find(config.self.node); own != config.bootstrap.end())
    configured_ = to_string(own->second);

  // A broker keeps its address for clients when it gains or loses the role of a controller.
  if (config.client_address) {
    listeners_ = to_string(*config.client_address);
  } else {
    const bool is_wildcard = config.listener && binds_all_addresses(*config.listener);
    listeners_ = is_wildcard && !configured_.empty() ? configured_ : bound_;
  }
}

Result<OwnAddress> OwnAddress::open(Env& env, const NodeConfig& config) {
  OwnAddress own(config);
  if (config.bootstrap.empty() || own.listeners_.empty()) {
    own.saved_ = own.listeners_;  // This node has no peers to confuse, or no address to compare.
    return own;
  }

  const Result<Slice> file = read_whole(env.disk, address_file(config), address_file_bytes_max,
                                        after(env.clock.now(), config.io_timeout));
  if (!file && file.error() == Errc::cancelled) return file.error();
  if (!file) return own;
  const Result<codec::CheckpointLines> lines = codec::open_checkpoint(file->bytes());
  if (lines && !lines->empty()) own.saved_ = lines->front().value;
  return own;
}

Result<> OwnAddress::save(Env& env, const NodeConfig& config) {
  TRY(replace_file(env.disk, address_file(config),
                   codec::seal_checkpoint("listeners " + listeners_ + "\n"),
                   after(env.clock.now(), config.io_timeout)));
  saved_ = listeners_;
  return {};
}

raft::Location OwnAddress::location(const std::string& logged) const {
  if (logged.empty() || bound_.empty())
    return !saved_ || is_saved() ? raft::Location::at_home : raft::Location::moved;
  if (has_evidence_of(logged)) return raft::Location::at_home;
  return may_be_at(logged) && missed_at_ != logged ? raft::Location::unknown
                                                   : raft::Location::moved;
}

std::string OwnAddress::address(const std::string& logged) const {
  if (!logged.empty() && location(logged) == raft::Location::at_home) return logged;
  if (has_evidence_of(configured_)) return configured_;
  return has_evidence_of(bound_) ? bound_ : std::string();
}

std::vector<std::string> OwnAddress::addresses_to_try(const std::string& logged) const {
  std::vector<std::string> addresses;
  if (bound_.empty() || (!logged.empty() && has_evidence_of(logged))) return addresses;
  if (!logged.empty() && may_be_at(logged)) addresses.push_back(logged);
  if (!configured_.empty() && configured_ != logged && !has_evidence_of(configured_))
    addresses.push_back(configured_);
  return addresses;
}

void OwnAddress::reached_at(const std::string& address) {
  if (reached_at_.size() < own_addresses_max) reached_at_.insert(address);
}

bool OwnAddress::has_evidence_of(const std::string& address) const {
  if (reached_at_.contains(address)) return true;
  const Result<Endpoint> endpoint = parse_endpoint(address);
  return address == bound_ && endpoint && !binds_all_addresses(*endpoint);
}

/// Returns whether the settings allow that `logged` is another name of this process's address.
bool OwnAddress::may_be_at(const std::string& logged) const {
  return configured_ == logged || is_saved() || (!saved_ && configured_.empty());
}

}  // namespace faultline::quorum
