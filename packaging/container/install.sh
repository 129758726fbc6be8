#!/bin/bash
# Gives the image the paths of Apache's, Confluent's, Bitnami's and wurstmeister's images. Only the
# Containerfile runs this.
set -euo pipefail
here=$(dirname "$(realpath "$0")")

# link TARGET PATH...
link() {
  local path
  for path in "${@:2}"; do mkdir -p "${path%/*}/" && ln -s "$1" "$path"; done
}

for tool in "$here"/bin/*; do
  link "$tool" {/usr,/opt/kafka,/opt/bitnami/kafka}/bin/"${tool##*/}"{,.sh}
done
link "$here/bin/cub" /usr/bin/ub
link "$here/launch" /etc/{kafka,confluent}/docker/launch
link "$here/run" /etc/{kafka,confluent}/docker/run /usr/bin/start-kafka.sh \
  {,/opt/bitnami/scripts/kafka}/run.sh
# These entry points run their arguments.
link /usr/bin/env /__cacert_entrypoint.sh {,/opt/bitnami/scripts/kafka}/entrypoint.sh
# Apache's and Bitnami's images work in /, so health checks call ./opt/kafka/bin/NAME.
link /opt /home/appuser/opt

for step in bash-config configure ensure; do
  printf '#!/bin/bash\nset -e\n' |
    install -m 775 -o faultline /dev/stdin /etc/confluent/docker/$step
done
install -d -m 775 -o faultline /etc/confluent/docker /etc/{kafka,zookeeper}{,/secrets} \
  /mnt/shared/config /opt/{,bitnami/}kafka/config

# A new volume gets the mode of its folder in the image, and a Compose file may choose any user.
install -d -m 1777 -o faultline -g faultline /home/appuser /var/lib/faultline \
  /var/lib/{kafka,zookeeper}{,/data,/log} /var/log/kafka /bitnami{,/kafka{,/data},/zookeeper} \
  /kafka /data /datalog /opt/zookeeper{,-3.4.13}/data /tmp/{kraft-combined-logs,kafka-logs}
