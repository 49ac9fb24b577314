#!/bin/bash
# Builds the disk of a Debian 13 server in the current folder, with its kernel, its initrd and the key of root.
set -euo pipefail

packages=(
  systemd-sysv udev dbus kmod procps iproute2 e2fsprogs linux-image-cloud-amd64 openssh-server ca-certificates
  docker.io docker-cli apparmor nftables conntrack wireguard-tools ufw firewalld selinux-policy-default policycoreutils
  libatomic1 wireguard-go iperf3
)
if [ ! -d debian ]; then
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep --max-count=1 '/debian/$' || true)
  rm -rf --one-file-system debian.partial
  mmdebstrap --variant=minbase --dpkgopt=force-unsafe-io --include="${packages[*]}" \
    trixie debian.partial "${mirror:?apt knows no mirror of Debian}"
  mv debian.partial debian
fi

[ -f key ] || ssh-keygen -q -t ed25519 -N '' -C lab -f key
install -D --mode=600 key.pub debian/root/.ssh/authorized_keys
echo "* $(cat debian/etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts

# With its own network, so that ufw cannot change the firewall of this machine.
unshare --net --mount --pid --fork --root=debian --mount-proc /bin/bash -euo pipefail <<'DEBIAN'
export PATH=/usr/sbin:/usr/bin LC_ALL=C TMPDIR=/tmp
# The kernel's arguments give each machine its name and address.
rm -f /etc/hostname /var/lib/dbus/machine-id
truncate --size=0 /etc/machine-id /etc/resolv.conf
echo '127.0.0.1 localhost' >/etc/hosts
echo '/dev/vda / ext4 defaults 0 1' >/etc/fstab
systemctl enable systemd-networkd systemd-network-generator

sed -i 's/^ENABLED=.*/ENABLED=no/' /etc/ufw/ufw.conf
ufw allow 22/tcp
sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
systemctl disable firewalld

# Emulation is slow, so a boot does little and may take long. The times for stopping stay as they are.
systemctl mask {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim}.timer \
  e2scrub_reap.service getty.target ldconfig.service selinux-autorelabel-mark.service user@0.service \
  modprobe@{configfs,drm,efi_pstore,fuse}.service {dev-hugepages,sys-kernel-debug,sys-kernel-tracing}.mount
mkdir -p /etc/systemd/system.conf.d
printf '[Manager]\nDefaultTimeoutStartSec=10min\nDefaultDeviceTimeoutSec=10min\n' >/etc/systemd/system.conf.d/slow.conf
# These are for desktop programs. Docker loads its own profile.
find /etc/apparmor.d -maxdepth 1 -type f ! -name runc -delete
echo MODULES=list >/etc/initramfs-tools/conf.d/small
printf 'virtio_pci\nvirtio_blk\nvirtio_net\next4\n' >/etc/initramfs-tools/modules
update-initramfs -u

# These count only if the kernel's arguments choose SELinux.
mkdir -p /etc/docker
echo '{ "selinux-enabled": true }' >/etc/docker/daemon.json
rm -f /.autorelabel
setfiles -F -m -e /proc /etc/selinux/default/contexts/files/file_contexts /
DEBIAN

cp debian/boot/vmlinuz-* kernel
cp debian/boot/initrd.img-* initrd
rm -f disk.partial
mke2fs -q -t ext4 -E lazy_itable_init=0 -d debian disk.partial 16G
mv disk.partial disk
