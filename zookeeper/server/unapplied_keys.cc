#include "zookeeper/server/unapplied_keys.h"

#include <array>

namespace faultline::zookeeper {
namespace {

constexpr std::array unapplied_rows{
    // --- protections and promises that the server lacks ---
    ForeignKeys{KeyEffect::refused, "authProvider.*, ssl.authProvider",
                "this server does not support SASL and other providers of authentication",
                "x509, org.apache.zookeeper.server.auth.X509AuthenticationProvider, "
                "org.apache.zookeeper.server.auth.DigestAuthenticationProvider, "
                "org.apache.zookeeper.server.auth.IPAuthenticationProvider"},
    ForeignKeys{KeyEffect::refused,
                "requireClientAuthScheme, sessionRequireClientSASLAuth, enforce.auth.enabled, "
                "enforce.auth.schemes, java.security.auth.login.config",
                "this server does not support SASL and other enforced authentication", "false, no"},
    ForeignKeys{
        KeyEffect::refused,
        "quorum.auth.enableSasl, quorum.auth.serverRequireSasl, quorum.auth.learnerRequireSasl",
        "this server does not support SASL between servers, which prove the cluster key",
        "false, no"},
    ForeignKeys{KeyEffect::refused, "ensembleAuthName",
                "this server does not support the scheme ensemble"},
    ForeignKeys{KeyEffect::refused, "DigestAuthenticationProvider.enabled",
                "the scheme digest cannot be turned off", "true, yes"},
    ForeignKeys{KeyEffect::refused, "DigestAuthenticationProvider.digestAlg",
                "the scheme digest always uses SHA-1", "SHA1, SHA-1"},
    ForeignKeys{KeyEffect::refused, "sslQuorum", "this server does not support TLS between servers",
                "false, no"},
    ForeignKeys{KeyEffect::refused, "client.portUnification",
                "this server does not support TLS on clientPort, only on secureClientPort",
                "false, no"},
    ForeignKeys{KeyEffect::refused, "ssl.crl, ssl.ocsp",
                "this server does not support the revocation of certificates", "false, no"},
    ForeignKeys{KeyEffect::refused, "ssl.clientHostnameVerification",
                "this server does not support checks of a client's host name", "false, no"},
    ForeignKeys{
        KeyEffect::refused, "ssl.keyStore.passwordPath, ssl.trustStore.passwordPath",
        "this server takes passwords only from ssl.keyStore.password and ssl.trustStore.password"},
    ForeignKeys{KeyEffect::refused, "ssl.context.supplier.class, serverCnxnFactory",
                "this server loads no Java classes",
                "org.apache.zookeeper.server.NIOServerCnxnFactory, "
                "org.apache.zookeeper.server.NettyServerCnxnFactory"},
    ForeignKeys{KeyEffect::refused, "enforceQuota", "this server does not support quotas",
                "false, no"},
    ForeignKeys{KeyEffect::refused, "connection_throttle_tokens",
                "this server does not support a limit on the rate of connections", "0"},
    ForeignKeys{KeyEffect::refused, "audit.enable", "this server does not support an audit log",
                "false, no"},
    ForeignKeys{KeyEffect::refused, "group.*, weight.*, oraclePath",
                "this server does not support hierarchical quorums and oracles"},
    ForeignKeys{KeyEffect::refused, "datadir.autocreate, db.autocreate",
                "this server always starts on an empty data directory", "true, yes"},

    // --- keys that are harmless without effect ---
    ForeignKeys{KeyEffect::harmless,
                "forceSync, forceSnapshotSync, syncEnabled, observer.syncEnabled, flushDelay, "
                "maxWriteQueuePollTime, maxBatchSize, fsync.warningthresholdms",
                "every write is synced before its response"},
    ForeignKeys{
        KeyEffect::harmless,
        "dataLogDir, snapCount, snapSizeLimitInKb, preAllocSize, txnLogSizeLimitInKb, "
        "autopurge.purgeInterval, autopurge.snapRetainCount, snapshot.compression.method, "
        "snapshot.trust.empty, snapshotSizeFactor, commitLogCount, digest.enabled, "
        "serializeLastProcessedZxid.enabled, closeSessionTxn.enabled",
        "the log and the snapshots are in dataDir, and have checksums; see snapshotAfterBytes"},
    ForeignKeys{KeyEffect::harmless, "peerType, version",
                "the server's own line says whether it is an observer, and the log has the version",
                "*"},
    ForeignKeys{
        KeyEffect::harmless,
        "initLimit, syncLimit, connectToLearnerMasterLimit, electionAlg, electionPortBindRetry, "
        "cnxTimeout, quorumCnxnTimeoutMs, quorum.cnxn.threads.size, "
        "fastleader.maxNotificationInterval, fastleader.minNotificationInterval, "
        "leader.ackLoggingFrequency, leader.closeSocketAsync, leader.maxConcurrentDiffSyncs, "
        "leader.maxConcurrentSnapSyncs, leader.maxTimeToWaitForEpoch, "
        "leaderConnectDelayDuringRetryMs, leaderServes, leader.nodelay, "
        "follower.skipLearnerRequestToNextProcessor, follower.nodelay, learner.asyncSending, "
        "learner.closeSocketAsync, observer.election.DelayMs, observer.reconnectDelayMs, "
        "observerMaster.sizeLimit, observerMasterPort, "
        "forward_learner_requests_to_commit_processor_disabled, multiAddress.enabled, "
        "multiAddress.reachabilityCheckEnabled, multiAddress.reachabilityCheckTimeoutMs, "
        "tcpKeepAlive, localSessionsEnabled, localSessionsUpgradingEnabled, readonlymode.enabled, "
        "test.allowDiscontinuousProposals, testingonly.initialZxid",
        "the servers run Raft, with timeouts that follow tickTime"},
    ForeignKeys{
        KeyEffect::harmless,
        "quorum.auth.kerberos.servicePrincipal, quorum.auth.learner.saslLoginContext, "
        "quorum.auth.server.saslLoginContext, ssl.quorum.authProvider, ssl.quorum.ciphersuites, "
        "ssl.quorum.clientAuth, ssl.quorum.clientHostnameVerification, "
        "ssl.quorum.context.supplier.class, ssl.quorum.enabledProtocols, "
        "ssl.quorum.handshakeDetectionTimeoutMillis, ssl.quorum.hostnameVerification, "
        "ssl.quorum.keyStore.location, ssl.quorum.keyStore.password, "
        "ssl.quorum.keyStore.passwordPath, ssl.quorum.keyStore.type, ssl.quorum.protocol, "
        "ssl.quorum.sslProvider, ssl.quorum.trustStore.location, ssl.quorum.trustStore.password, "
        "ssl.quorum.trustStore.passwordPath, ssl.quorum.trustStore.type, ssl.quorum.crl, "
        "ssl.quorum.ocsp, sslQuorumReloadCertFiles, "
        "portUnification",
        "this only tunes SASL or TLS between servers, which are refused"},
    ForeignKeys{
        KeyEffect::harmless,
        "sasl.client, sasl.client.canonicalize.hostname, sasl.client.username, sasl.clientconfig, "
        "sasl.serverconfig, kerberos.canonicalizeHostNames, kerberos.minReLoginTimeMs, "
        "kerberos.removeHostFromPrincipal, kerberos.removeRealmFromPrincipal, kinit, "
        "requireKerberosConfig, security.auth_to_local, jaasLoginRenew, allowSaslFailedClients, "
        "server.principal, server.realm, audit.impl.class, connection_throttle_decrease_ratio, "
        "connection_throttle_drop_decrease, connection_throttle_drop_increase, "
        "connection_throttle_fill_count, connection_throttle_fill_time, "
        "connection_throttle_freeze_time, connection_throttle_global_session_weight, "
        "connection_throttle_local_session_weight, connection_throttle_renew_session_weight, "
        "connection_throttle_weight_enabled",
        "this only tunes a feature that is refused"},
    ForeignKeys{KeyEffect::harmless,
                "superUser, letAnySaslUserDoX, SASLAuthenticationProvider.superPassword, "
                "X509AuthenticationProvider.superUser",
                "this would grant rights; only superDigest does"},
    ForeignKeys{KeyEffect::harmless,
                "ssl.handshakeDetectionTimeoutMillis, ssl.hostnameVerification, ssl.keyStore.type, "
                "ssl.protocol, ssl.sslProvider, ssl.trustStore.type, client.certReload, fips-mode, "
                "netty.server.earlyDropSecureConnectionHandshakes",
                "OpenSSL provides TLS, a store's content shows its type, and stores are reloaded"},
    ForeignKeys{
        KeyEffect::harmless,
        "admin.commandURL, admin.enableServer, admin.forceHttps, admin.httpVersion, "
        "admin.idleTimeout, admin.needClientAuth, admin.portUnification, "
        "admin.rateLimiterIntervalInMS, admin.restore.enabled, admin.serverAddress, "
        "admin.serverPort, admin.snapshot.enabled, IPAuthenticationProvider.usexforwardedfor",
        "there is no AdminServer"},
    ForeignKeys{
        KeyEffect::harmless,
        "globalOutstandingLimit, largeRequestMaxBytes, largeRequestThreshold, "
        "request_stale_connection_check, request_stale_latency_check, request_throttle_drop_stale, "
        "request_throttle_max_requests, request_throttle_stall_time, "
        "request_throttler.shutdownTimeout, throttled_op_wait_time, "
        "netty.advancedFlowControl.enabled, netty.server.outstandingHandshake.limit, "
        "jute.maxbuffer.extrasize",
        "maxTrafficBytes limits the requests in progress"},
    ForeignKeys{
        KeyEffect::harmless,
        "commitProcessor.maxCommitBatchSize, commitProcessor.maxReadBatchSize, "
        "commitProcessor.numWorkerThreads, commitProcessor.shutdownTimeout, nio.directBufferBytes, "
        "nio.numSelectorThreads, nio.numWorkerThreads, nio.sessionlessCnxnTimeout, "
        "nio.shutdownTimeout, bitHashCacheSize, intBufferStartingSizeBytes, "
        "maxGetChildrenResponseCacheSize, maxResponseCacheSize, maxInProcessingDeadWatchers, "
        "watchManagerName, watcherCleanIntervalInSeconds, watcherCleanThreadsNum, "
        "watcherCleanThreshold, clientPortListenBacklog, serverCnxnSocket, clientTcpKeepAlive, "
        "enableEagerACLCheck",
        "the server has none of these threads, queues and buffers"},
    ForeignKeys{
        KeyEffect::harmless,
        "znode.container.maxNeverUsedIntervalMs, znode.container.maxPerMinute, emulate353TTLNodes",
        "the leader deletes all expired containers and TTL znodes at each check"},
    ForeignKeys{
        KeyEffect::harmless,
        "jvm.pause.info-threshold.ms, jvm.pause.monitor, jvm.pause.sleep.time.ms, "
        "jvm.pause.warn-threshold.ms, jmx.log4j.disable, jmx.log4j.mbean, pathStats.delay, "
        "pathStats.enabled, pathStats.initialDelay, pathStats.maxDepth, pathStats.sampleRate, "
        "pathStats.slotCapacity, pathStats.slotDuration, pathStats.topPathMax, "
        "messageTracker.BufferSize, messageTracker.Enabled, metricsProvider.exportJvmInfo, "
        "metricsProvider.numWorkerThreads, metricsProvider.maxQueueSize, "
        "metricsProvider.workerShutdownTimeoutMs, log.dir, log.file, log.threshold, root.logger, "
        "console.threshold, traceFile",
        "there is no Java; see --log-level and metricsProvider.httpPort"},
    ForeignKeys{
        KeyEffect::harmless,
        "client.secure, clientCnxnSocket, disableAutoWatchReset, request.timeout, configuration, "
        "controllerPort",
        "this is a setting of clients or of tools"},
};

}  // namespace

std::span<const ForeignKeys> unapplied_keys() { return unapplied_rows; }

}  // namespace faultline::zookeeper
