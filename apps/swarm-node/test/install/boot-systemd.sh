#!/bin/sh
# boot-systemd.sh FOLDER SHARED…: runs systemd as the first process of its own namespaces, on a copy-on-write copy of this
# machine's files. It sees none of the machine's processes and services. FOLDER is empty; each SHARED is the same inside.
# To be called in a control group of its own, through: unshare --mount --pid --net --uts --ipc --cgroup --fork
set -e
mount -t tmpfs tmpfs "$1"
mkdir "$1/upper" "$1/work" "$1/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$1/root"
cd "$1/root"
# No service of the machine is started.
rm -rf etc/systemd/system/*.wants etc/systemd/system/*.requires
: >etc/fstab
: >etc/machine-id
# systemd empties these at boot, which takes minutes on a machine with many files there.
mount -t tmpfs tmpfs tmp
mount -t tmpfs tmpfs var/tmp
shift
for shared; do
  mkdir -p "./$shared"
  mount --rbind "$shared" "./$shared"
done
mkdir -p old
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs tmpfs run
mount -t tmpfs tmpfs dev
for device in null zero full random urandom tty; do
  : >"dev/$device"
  mount --bind "/dev/$device" "dev/$device"
done
mkdir dev/pts dev/shm
mount -t devpts devpts dev/pts -o newinstance,ptmxmode=0666
mount -t tmpfs tmpfs dev/shm
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
ip link set lo up
pivot_root . old
umount -l /old
exec env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin /usr/lib/systemd/systemd --unit=multi-user.target
