# Turns the variables of Confluent's image of ZooKeeper (ZOOKEEPER_), and of Apache's and Bitnami's
# (ZOO_), into lines of zoo.cfg. The server then applies or refuses each key.
# shellcheck shell=bash

# A variable names one of these keys if the two are equal without case and punctuation.
KEYS='clientPort clientPortAddress secureClientPort secureClientPortAddress dataDir dataLogDir
  dynamicConfigFile tickTime initLimit syncLimit minSessionTimeout maxSessionTimeout maxCnxns
  maxClientCnxns globalOutstandingLimit preAllocSize snapCount traceFile fsync.warningthresholdms
  autopurge.snapRetainCount autopurge.purgeInterval syncEnabled forceSync electionAlg leaderServes
  cnxTimeout jute.maxbuffer skipACL quorumListenOnAllIPs clientCnxnSocket serverCnxnSocket
  serverCnxnFactory standaloneEnabled reconfigEnabled extendedTypesEnabled peerType enforceQuota
  4lw.commands.whitelist client.portUnification portUnification sslQuorum authProvider.x509
  authProvider.sasl requireClientAuthScheme sessionRequireClientSASLAuth enforce.auth.enabled
  enforce.auth.schemes quorum.auth.enableSasl quorum.auth.learnerRequireSasl
  quorum.auth.serverRequireSasl X509AuthenticationProvider.superUser superDigest
  DigestAuthenticationProvider.superDigest admin.enableServer admin.serverAddress admin.serverPort
  admin.idleTimeout admin.commandURL metricsProvider.className metricsProvider.httpHost
  metricsProvider.httpPort maxTreeBytes maxWatchBytes maxTrafficBytes maxEphemeralBytes maxSessions
  snapshotAfterBytes disk.reserve.bytes znode.container.checkIntervalMs ssl.authProvider oraclePath
  audit.enable ensembleAuthName db.autocreate datadir.autocreate connection_throttle_tokens
  DigestAuthenticationProvider.enabled DigestAuthenticationProvider.digestAlg'
for key in clientAuth {key,trust}Store.{location,password,passwordPath,type} enabledProtocols \
  protocol ciphersuites context.supplier.class hostnameVerification clientHostnameVerification crl \
  ocsp handshakeDetectionTimeoutMillis; do
  KEYS+=" ssl.$key ssl.quorum.$key"
done

declare -A key_named=(
  [LISTENALLIPSENABLED]=quorumListenOnAllIPs
  [AUTOPURGEINTERVAL]=autopurge.purgeInterval [AUTOPURGERETAINCOUNT]=autopurge.snapRetainCount
  [ADMINSERVERENABLED]=admin.enableServer [ENABLEADMINSERVER]=admin.enableServer
  [ADMINSERVERPORTNUMBER]=admin.serverPort [TLSQUORUMENABLE]=sslQuorum
  [ENABLEQUORUMAUTH]=quorum.auth.enableSasl [SSLOCPS]=ssl.ocsp [SSLQUORUMOCPS]=ssl.quorum.ocsp
)
for key in $KEYS; do
  name=${key//[._]/} && key_named[${name^^}]=$key
done

is_on() { [[ ${1,,} =~ ^(yes|true|1)$ ]]; }

# line KEY VALUE: prints nothing for an empty value, which Compose gives to a variable it lacks.
line() {
  [[ $2 != *$'\n'* ]] || die "the value of $1 has several lines"
  [[ -z $2 ]] || printf '%s=%s\n' "$1" "$2"
}

# numbered KEY LIST: prints a line for each item, which is KEY.N=VALUE, VALUE::N or VALUE.
numbered() {
  local item number=0
  for item in $2; do
    number=$((number + 1))
    case $item in
      "$1".*) echo "$item" ;;
      *::*) echo "$1.${item##*::}=${item%::*}" ;;
      *) echo "$1.$number=$item" ;;
    esac
  done
}

# In Bitnami's image, NAME_FILE names a file with the value of NAME.
read_file_variables() {
  local name
  for name in "${!ZOO_@}"; do
    [[ $name == *_FILE && -n ${!name} ]] || continue
    [[ ! $name =~ (STORE|CONFIG|CONF|TRACE|LOG)_FILE$ ]] || continue
    [[ -r ${!name} ]] || die "$name: cannot read ${!name}"
    printf -v "${name%_FILE}" %s "$(<"${!name}")"
    unset "$name"
  done
}

bitnami_tls() {
  [[ -n ${ZOO_PORT:-} ]] || line clientPort "${ZOO_PORT_NUMBER:-2181}"
  line secureClientPort "${ZOO_TLS_PORT_NUMBER:-3181}"
  line ssl.clientAuth "${ZOO_TLS_CLIENT_AUTH:-}"
  line ssl.keyStore.location "${ZOO_TLS_CLIENT_KEYSTORE_FILE:-}"
  line ssl.keyStore.password "${ZOO_TLS_CLIENT_KEYSTORE_PASSWORD:-}"
  line ssl.trustStore.location "${ZOO_TLS_CLIENT_TRUSTSTORE_FILE:-}"
  line ssl.trustStore.password "${ZOO_TLS_CLIENT_TRUSTSTORE_PASSWORD:-}"
}

bitnami_metrics() {
  line metricsProvider.className org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
  line metricsProvider.httpPort "${ZOO_PROMETHEUS_METRICS_PORT_NUMBER:-}"
}

# Prints the line for a variable that is named after a key.
translate_key() {
  local value=${!1} name=${1#*_} key
  key=${key_named[${name//_/}]:-}
  if [[ -z $key ]]; then
    # No image knows this variable, but its author may rely on it.
    [[ ! $name =~ SECUR|SSL|TLS|AUTH|SASL|ACL|SYNC|USER|PASSWORD|QUOTA|WHITELIST ]] ||
      [[ ${value,,} =~ ^(no|false)$ ]] || unsupported "$1"
    echo "start script: $1 has no effect here" >&2
    return
  fi

  # ZooKeeper itself spells two switches with yes and no.
  if [[ ! $key =~ ^(skipACL|forceSync|leaderServes)$|password ]]; then
    [[ ! ${value,,} =~ ^(yes|true)$ ]] || value=true
    [[ ! ${value,,} =~ ^(no|false)$ ]] || value=false
  fi
  line "$key" "$value"
}

# Prints the lines of zoo.cfg for one variable.
translate() {
  local value=${!1} name
  [[ -n $value && $value != tcp://* ]] || return 0
  case $1 in
    ZOOKEEPER_SERVERS) numbered server "${value//;/ }" ;;
    ZOO_SERVERS) numbered server "${value//,/ }" ;;
    ZOOKEEPER_GROUPS) numbered group "${value//;/ }" ;;
    ZOOKEEPER_WEIGHTS) numbered weight "${value//;/ }" ;;
    ZOO_PORT | ZOO_PORT_NUMBER) line clientPort "$value" ;;
    ZOO_CFG_EXTRA | ZOO_DATA_DIR | ZOOKEEPER_DATA_DIR) ;; # These have their own place in the file.
    ZOO_CFG_*) name=${1#ZOO_CFG_} && line "${name//_/.}" "$value" ;;
    ZOO_TLS_CLIENT_ENABLE) ! is_on "$value" || bitnami_tls ;;
    ZOO_ENABLE_PROMETHEUS_METRICS) ! is_on "$value" || bitnami_metrics ;;
    # These have an effect only together with one of the switches.
    ZOO_TLS_CLIENT_* | ZOO_TLS_PORT_NUMBER) ;;
    ZOO_TLS_QUORUM_*STORE_* | ZOO_TLS_QUORUM_CLIENT_AUTH) ;;
    ZOO_PROMETHEUS_METRICS_PORT_NUMBER | ZOO_CLIENT_USER | ZOO_CLIENT_PASSWORD) ;;
    # These are for the start script or for Java, or Kubernetes has set them for a service.
    *_SERVER_ID | ZOO_MY_ID | ZOO_CONF_DIR | *_OPTS | *_SERVICE_HOST | *_SERVICE_PORT* | *_TCP_*) ;;
    *) translate_key "$1" ;;
  esac
}

variable_settings() {
  local name
  [[ ! ${ALLOW_ANONYMOUS_LOGIN:-} =~ ^(no|false)$ ]] || unsupported ALLOW_ANONYMOUS_LOGIN=no
  for name in "${!ZOOKEEPER_@}" "${!ZOO_@}"; do translate "$name"; done
  tr ' ' '\n' <<<"${ZOO_CFG_EXTRA:-}"
}

# ZooKeeper also takes its settings from Java's system properties.
java_settings() {
  local word
  for word in ${JAVA_TOOL_OPTIONS:-} ${KAFKA_JVM_PERFORMANCE_OPTS:-} ${KAFKA_OPTS:-} \
    ${ZOOKEEPER_OPTS:-} ${EXTRA_ARGS:-} ${JVMFLAGS:-} ${SERVER_JVMFLAGS:-}; do
    [[ $word != -Djava.security.auth.login.config=* ]] || unsupported "a JAAS file for ZooKeeper"
    [[ ! $word =~ ^-D(zookeeper|jute)\. ]] || echo "${word#-D}"
  done
}

# install_key DIRECTORY: the mounted cluster key replaces the one in the data directory.
install_key() {
  local key=${FAULTLINE_CLUSTER_KEY_FILE:-/run/secrets/faultline-cluster-key}
  [[ -e $key || -v FAULTLINE_CLUSTER_KEY_FILE ]] || return 0
  [[ -r $key ]] || die "cannot read the mounted cluster key $key"
  ! cmp -s "$key" "$1/cluster.key" || return 0
  install -D -m 600 "$key" "$1/cluster.key.new"
  sync "$1/cluster.key.new"
  mv "$1/cluster.key.new" "$1/cluster.key"
}
