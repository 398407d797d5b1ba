#!/usr/bin/env bash
# Boots empty machines on a private network, prints "booted", and keeps them until it is killed. Run it in new network, mount and process
# namespaces. Each machine writes to its own overlay of this system, in memory; only its disk, the share and the services' logs are in DIRECTORY.
# Usage: boot.sh DIRECTORY JAVA ARCHIVE NAME...
set -euo pipefail
directory=$1 java=$2 archive=$3
names=("${@:4}")
scripts=$(dirname "$0")
umask 022

mount -t tmpfs tmpfs /run
mkdir /run/machines
ip link add switch up type bridge
install -d -m 750 -o 9093 -g 9093 "$directory/share"

for i in "${!names[@]}"; do
  name=${names[i]}
  root=/run/$name/root
  mkdir -p /run/"$name"/{root,upper,work} "$directory/$name"/{disk,logs}
  mount -t overlay -o "lowerdir=/,upperdir=/run/$name/upper,workdir=/run/$name/work" overlay "$root"
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  for empty in tmp run var/lib/prometheus; do mount -t tmpfs tmpfs "$root/$empty"; done
  mount -t tmpfs -o mode=700 tmpfs "$root/root"
  mkdir -p "$root"/{run/machines,run/logs,var/lib/flotilla,mnt/flotilla-backup}
  mount --bind /run/machines "$root/run/machines"
  mount --bind "$directory/$name/logs" "$root/run/logs"
  mount --bind "$directory/$name/disk" "$root/var/lib/flotilla"
  mount --bind "$directory/share" "$root/mnt/flotilla-backup"
  install "$scripts/ssh" "$scripts/systemctl" "$root/usr/local/sbin"
  ln -sf "$java" "$root/usr/local/sbin/java"
  cp "$archive" "$root/root"

  # As on Debian, a machine resolves its own name to loopback.
  rm -f "$root/etc/hosts"
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$name" >"$root/etc/hosts"
  for j in "${!names[@]}"; do
    [[ $j == "$i" ]] || echo "10.0.0.$((j + 1)) ${names[j]}" >>"$root/etc/hosts"
  done

  read -r pid < <(unshare --net --mount --uts sh -ec 'hostname $1; cd $2; pivot_root . .; umount -l .; cd /; echo $$; exec sleep infinity' - "$name" "$root")
  echo "$pid" >"/run/machines/$name"
  ip link add "port$i" up master switch type veth peer name eth0 netns "$pid"
  nsenter -t "$pid" --net sh -ec "ip link set lo up; ip address add 10.0.0.$((i + 1))/24 dev eth0; ip link set eth0 up"
done

echo booted
# As the first process, this shell also reaps the services that end.
while sleep 3600; do :; done
