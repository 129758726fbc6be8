// The faults of `faultline app` that hit a broker or a request to a broker.
#pragma once

#include "app/plan/broker_faults.h"

namespace faultline::harness {

const BrokerFaults& kafka_faults();

}  // namespace faultline::harness
