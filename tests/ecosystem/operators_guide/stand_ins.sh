#!/bin/bash
# Stands in for apt-get, systemctl, journalctl and scp on the machines of machines.py, as far as the
# operator's guide uses them. tests/package tests the real package under the real systemd.
set -e

install_package() {
  install "$PROGRAM" /usr/bin/faultline
  getent passwd faultline >/dev/null && return
  useradd --system --user-group --home-dir /var/lib/faultline faultline
  install -d -g faultline -m 0750 /etc/faultline
  install -d -o faultline -g faultline -m 0750 /var/lib/faultline
  cp "$PACKAGING"/etc/* /etc/faultline
  mkdir -p /usr/share/faultline
  cp -r "$PACKAGING/prometheus" "$PACKAGING/grafana" /usr/share/faultline
}

start() {
  touch "/var/log/$unit.journal"
  local before command=prometheus
  before=$(grep -c ' ready on ' "/var/log/$unit.journal" || true)
  if [ "$unit" = faultline ]; then
    install -d -o faultline -g faultline -m 0750 /var/lib/faultline/broker
    command="setpriv --reuid faultline --regid faultline --clear-groups"
    command+=" $(sed -n 's/^ExecStart=//p' "$PACKAGING/systemd/faultline.service")"
  fi
  (cd /; umask 0027; exec setsid $command >>"/var/log/$unit.journal" 2>&1) &
  echo $! >"/var/log/$unit.pid"
  [[ $unit = faultline && $* != *--no-block* ]] || return 0
  until [ "$(grep -c ' ready on ' "/var/log/$unit.journal")" -gt "$before" ]; do
    kill -0 $! 2>/dev/null || { tail -n 5 "/var/log/$unit.journal"; exit 1; }
    sleep 0.1
  done
}

stop() {
  local pid
  pid=$(cat "/var/log/$unit.pid" 2>/dev/null) || return 0
  rm "/var/log/$unit.pid"
  kill "$pid" 2>/dev/null || return 0
  while [ -e "/proc/$pid/exe" ]; do sleep 0.1; done
}

# MACHINE:PATH as this machine sees it.
path_of() {
  [[ $1 = *:* ]] || { echo "$1"; return; }
  local machine=${1%%:*} path=${1#*:}
  [[ $path = /* ]] || path=$MACHINES/$machine/home/$path
  echo "/proc/$(cat "$MACHINES/$machine.pid")/root$path"
}

unit=${*: -1}
case "${0##*/} $1" in
  "apt-get install") install_package ;;
  "systemctl enable" | "systemctl start") start "$@" ;;
  "systemctl stop") stop ;;
  "systemctl restart") stop; start "$@" ;;
  "journalctl -u") cat "/var/log/$2.journal" ;;
  "scp "*) for each in "$@"; do path_of "$each"; done | xargs cp ;;
  *) echo "no stand-in for: ${0##*/} $*" >&2; exit 2 ;;
esac
