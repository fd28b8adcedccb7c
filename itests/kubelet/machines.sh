# Functions for simulated machines. Each machine has its own network, mounts, processes, host name, IPC and cgroups. LAB names the folder for their state.
# The machine 'hub' routes between the others. Machine N has the address 10.99.N.2. Nothing leaves these networks.
: "${LAB:?set LAB to a folder for the state}"
export LAB PATH=$PATH:/usr/sbin:/sbin

# Prints one cgroup folder for each hierarchy. Each is below the caller's cgroup, so that the caller's limits still
# apply.
cgroups() {
    [ -s "$LAB/cgroups" ] || while IFS=: read -r _ controllers path; do
        controllers=${controllers#name=}
        echo "/sys/fs/cgroup/${controllers:-unified}${path%/}/lab-$$"
    done </proc/self/cgroup >"$LAB/cgroups"
    cat "$LAB/cgroups"
}

make_cgroup() {
    mkdir -p "$1"
    local file
    for file in cpuset.cpus cpuset.mems; do
        [ ! -e "$1/$file" ] || [ -n "$(cat "$1/$file")" ] || cat "$1/../$file" >"$1/$file"
    done
}

# power_on NAME COMMAND...: runs the command as process 1 of a new machine
power_on() {
    mkdir -p "$LAB/$1"
    rm -f "$LAB/$1/wired"
    (
        for group in $(cgroups); do
            make_cgroup "$group"
            # With the default weight, all machines together would get as much time as one thread of the host.
            [ ! -e "$group/cpu.shares" ] || echo 10240 >"$group/cpu.shares"
            make_cgroup "$group/$1"
            echo $BASHPID >"$group/$1/cgroup.procs"
        done
        exec setsid unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc "${@:2}"
    ) </dev/null >>"$LAB/$1/init.log" 2>&1 &
    until pgrep -P $! -x bash >"$LAB/$1/pid"; do kill -0 $! || return; sleep 0.1; done
    ip_on "$1" link set lo up
    if [ "$1" != hub ]; then
        local n=${1//[a-z]/}
        ip_on hub link del "$1" 2>/dev/null || :
        ip_on hub link add "$1" type veth peer name eth0 netns "$(cat "$LAB/$1/pid")"
        ip_on hub addr add "10.99.$n.1/24" dev "$1"
        ip_on hub link set "$1" up
        ip_on hub route add "10.244.$n.0/24" via "10.99.$n.2"
        ip_on "$1" addr add "10.99.$n.2/24" dev eth0
        ip_on "$1" link set eth0 up
        ip_on "$1" route add default via "10.99.$n.1"
    fi
    touch "$LAB/$1/wired"
}

# power_off NAME: kills all processes of the machine at once
power_off() {
    [ -s "$LAB/$1/pid" ] || return 0
    local pid group
    pid=$(cat "$LAB/$1/pid")
    if grep -q "/lab-[0-9]*/$1" "/proc/$pid/cgroup" 2>/dev/null; then
        kill -9 "$pid"
        while [ -e "/proc/$pid" ]; do sleep 0.1; done
    fi
    rm "$LAB/$1/pid"
    for group in $(cgroups); do
        for _ in $(seq 50); do find "$group/$1" -depth -type d -delete 2>/dev/null && break; sleep 0.1; done
    done
}

power_off_all() {
    local file
    for file in "$LAB"/*/pid; do [ ! -e "$file" ] || power_off "$(basename "${file%/pid}")"; done
    cgroups | while read -r group; do [ ! -e "$group" ] || rmdir "$group"; done
    rm "$LAB/cgroups"
}

net() { nsenter -n -t "$(cat "$LAB/$1/pid")" "${@:2}"; }
ip_on() { net "$1" ip "${@:2}"; }

# cut NAME...: partitions the network, so that these machines reach only each other. Other packets are silently dropped.
# 'mend' heals the partition.
cut() {
    local names
    names=$(IFS=,; echo "$*")
    net hub nft -f - <<NFT
table ip cut {
    chain in { type filter hook input priority 0; iifname {$names} drop; }
    chain out { type filter hook output priority 0; oifname {$names} drop; }
    chain through {
        type filter hook forward priority 0
        iifname {$names} oifname != {$names} drop
        oifname {$names} iifname != {$names} drop
    }
}
NFT
}
mend() { net hub nft delete table ip cut; }

# Runs inside a machine. Mounts the machine's own /sys, and makes the kernel's global settings read-only.
shield() {
    mount --bind /proc/sys /proc/sys
    mount --bind /proc/sys/net /proc/sys/net
    mount -o remount,bind,ro /proc/sys
    umount -l /sys 2>/dev/null || :
    mount -t sysfs -o ro sysfs /sys
}
