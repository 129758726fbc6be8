# Tells the volumes that a user has mounted from those that the engine makes for the image.
# shellcheck shell=bash

# The folders of the Containerfile's VOLUME line in which a server may keep its data by default.
IMAGE_VOLUMES=' /var/lib/kafka /var/lib/zookeeper /kafka /data /datalog /opt/zookeeper-3.4.13/data '

# mount_of COLUMN PATH: prints a column of findmnt(8) for the mount that has, or will have, PATH.
mount_of() {
  local path
  path=$(realpath -m "$2")
  until [[ -e $path ]]; do path=$(dirname "$path"); done
  findmnt --noheadings --output "$1" --target "$path" | tail -n 1
}

# Docker, Podman, containerd and CRI-O keep such a volume in a folder of 64 random digits. Only the
# end of the path counts, because the engine itself may run in a container, on such a volume.
is_anonymous() {
  [[ $(mount_of FSROOT "$1") =~ /[0-9a-f]{64}(/_data|/userdata/mounts/[^/]+)?$ ]]
}

is_mounted_by_user() {
  mountpoint -q "$1" && { [[ $IMAGE_VOLUMES != *" $1 "* ]] || ! is_anonymous "$1"; }
}

# Whether PATH survives when its container is made again.
is_on_volume() { [[ $(mount_of TARGET "$1") != / && $(mount_of FSTYPE "$1") != tmpfs ]]; }

# Whether PATH also survives `compose down`.
is_on_named_volume() { is_on_volume "$1" && ! is_anonymous "$1"; }

# last_value KEY: prints the last value of KEY in the properties on stdin.
last_value() { sed -nE "/^\s*$1\s*[=: ]/ { s/^\s*$1\s*[=: ]\s*//; s/\s+$//; p }" | tail -n 1; }
