# Runs in a container, and prints what it sees, reaches and keeps. Each line is a key, a tab and a value. The caller sets:
#   phase, service   for the marks that the probe leaves
#   places           the targets of mounts, one on each line
#   writable         those of them in which the probe may leave a mark
#   names            KEY=HOST:PORT for each connection to try
#   own              the service's `x-probe`
fact() { name=$1; shift; "$@" 2>/dev/null | while IFS= read -r line || [ -n "$line" ]; do printf '%s\t%s\n' "$name" "$line"; done; }
run() { fact "$1" sh -c "$2"; }

call() { timeout 3 nc "${1%:*}" "${1##*:}" </dev/null 2>/dev/null | head -n 1 | grep .; }

# The stand-in accepts few connections at once, so each gets a second attempt.
for entry in $names; do
  target=${entry#*=}
  (printf 'reaches.%s\t%s\n' "${entry%%=*}" "$(call "$target" || call "$target" || echo no)") &
done

env -0 | tr '\n\0' ' \n' | grep -vE '^(PWD|SHLVL|_)=' | sed 's/^\([^=]*\)=/sees.variables.\1\t=/'
run sees.command "tr '\\n\\0' ' \\n' </proc/1/cmdline"
fact sees.user id
fact sees.folder pwd
fact sees.hostname hostname
run sees.terminal 'readlink /proc/1/fd/0 | sed "s/[0-9]*]*$//"'
fact sees.rights grep -E '^(Cap|NoNewPrivs|Seccomp:|Umask)' /proc/1/status
run sees.ulimits 'tr -s " " </proc/1/limits'
fact sees.oom cat /proc/1/oom_score_adj
run sees.search 'grep ^search /etc/resolv.conf'
run sees.resolver 'grep ^options /etc/resolv.conf | xargs -n1 | sort'
run sees.mtu 'cat /sys/class/net/eth*/mtu | sort -u'
run sees.devices 'ls /dev | xargs'
run sees.shm "df -k /dev/shm | awk 'NR == 2 { print \$2 }'"
# The files of both versions of control groups.
cd /sys/fs/cgroup 2>/dev/null && {
  fact sees.limits.memory cat memory.max memory/memory.limit_in_bytes
  fact sees.limits.reserved cat memory.low memory/memory.soft_limit_in_bytes
  fact sees.limits.pids cat pids.max pids/pids.max
  run sees.limits.cpus "cat cpu.max cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us | xargs | awk '{ print (\$1 + 0 > 0 ? \$1 / \$2 : \"all\") }'"
  cd "$OLDPWD"
}

echo "$places" | while IFS= read -r place; do
  [ -n "$place" ] || continue
  key=sees.files.$place
  fact "$key.kind" stat -L -c %F "$place"
  fact "$key.mode" stat -L -c %a "$place"
  fact "$key.owner" stat -L -c %u:%g "$place"
  # The last mount at a path hides the others.
  fact "$key.access" awk -v p="$(realpath "$place" 2>/dev/null)" '$2 == p { o = substr($4, 1, 2) } END { if (o) print o }' /proc/mounts
  fact "$key.tmpfs" awk -v p="$place" -v d="$([ -d "$place" ] && echo 1)" '$2 == p && $1 == "tmpfs" && d { print $4 }' /proc/mounts
  if [ -f "$place" ]; then fact "$key.content" sh -c 'md5sum <"$0"' "$place"; fi
done
echo "$writable" | while IFS= read -r place; do
  [ -d "$place" ] || continue
  [ "$place" = / ] || fact "sees.files.$place.content" sh -c 'cd "$0" && find . -mindepth 1 -maxdepth 2 ! -name ".mark-*" | sort | head -n 40 | xargs' "$place"
  # Other containers leave their marks of this phase at the same time.
  fact "keeps.$place" sh -c 'ls -A "$0" | sed -n "s/^\.mark-//p" | grep -v "^$1-"' "$place" "$phase"
  touch "$place/.mark-$phase-$service" 2>/dev/null && answer=yes || answer=no
  printf 'sees.files.%s.writable\t%s\n' "$place" $answer
done
[ -z "$own" ] || run own "exec 2>&1; phase=$phase; $own"
wait
