#include "broker/protocol/alter_replica_log_dirs.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::AlterReplicaLogDirsRequest);
FAULTLINE_MESSAGE(protocol::AlterReplicaLogDirsResponse);

}  // namespace faultline::codec
