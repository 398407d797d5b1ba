#!/usr/bin/env bash
# Turns new network and mount namespaces into a container, and replaces itself with a command:
#   container.sh ROOT SWITCH_PID ADDRESS [SOURCE:TARGET:ro|rw]... -- COMMAND...
# The root is read-only and has this machine's programs. SWITCH_PID is a process in the network that has the bridge.
set -euo pipefail
root=$1 switch=$2 address=$3
shift 3

port=pod${address##*.}
ip link add eth0 type veth peer name "$port" netns "$switch"
nsenter --target "$switch" --net ip link set "$port" master bridge up
ip address add "$address/24" dev eth0
ip link set eth0 up
ip link set lo up

share() {
  mkdir -p "$(dirname "$root$2")"
  if [[ -d $1 ]]; then mkdir -p "$root$2"; elif [[ ! -e $root$2 ]]; then touch "$root$2"; fi
  mount --rbind "$1" "$root$2"
  [[ $3 == rw ]] || mount -o remount,bind,ro "$root$2"
}

mkdir -p "$root/old" "$root/etc"
echo 'hosts: files' >"$root/etc/nsswitch.conf"
mount --bind "$root" "$root"
for path in /usr /bin /sbin /lib /lib64 /etc/alternatives /etc/java* /etc/ssl /etc/ld.so.cache; do
  [[ ! -e $path ]] || share "$path" "$path" ro
done
share /dev /dev rw
share /proc /proc rw
while [[ $1 != -- ]]; do
  IFS=: read -r source target mode <<<"$1"
  share "$source" "$target" "$mode"
  shift
done
shift

cd "$root"
pivot_root . old
umount --lazy /old
mount -o remount,bind,ro /
exec "$@"
