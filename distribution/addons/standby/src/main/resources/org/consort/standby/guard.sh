# shellcheck shell=bash
# Runs a daemon and holds its address until a deadline, whatever happens to the JVM. This is process 1 of a PID namespace, so the
# kernel kills the daemon and all its children when this script ends.
#
#   arguments  probe|run ADDRESS DEVICE PROGRAM...; ADDRESS and DEVICE may be empty
#   input      lines with a deadline, in milliseconds of /proc/uptime; 'stop' to send SIGTERM to all processes; or 'HUP' or 'USR1' for the
#              daemon's first process. The end of the input kills the daemon
#   output     for each deadline 'ok', 'no carrier', or why the service can't continue; 'stopped' when no process is left after 'stop'
#   exit code  0 only if the daemon and the address are gone; 3 if the probe finds a problem
#
# While the daemon runs, process 1 waits only for its input. Everything else that could block runs in the background, and is disowned:
# bash would otherwise remember every finished job, and get slower with each.
unset CONSORT_GUARD
mode=$1 address=$2 device=$3
shift 3
# Refuses to run outside its own PID namespace, where 'kill -1' would signal all processes of the user.
[ $$ = 1 ] || exit 1

if [[ $address == *:* ]]; then
    # Outgoing connections do not use an address that is not preferred. The metric keeps the route of this address
    # separate from the route of the permanent address.
    options=(nodad metric 2048)
    announce=(ndptool -t na -U -i "$device" -T "${address%/*}" send)
    package=libndp-tools
else
    options=()
    announce=(arping -q -U -c 1 -I "$device" "${address%/*}")
    package=iputils-arping
fi

refuse() {
    echo "$*"
    exit 3
}

probe() {
    [ -x "$(type -P -- "$1")" ] || refuse "cannot execute '$1': install it, or give its full path"
    [ "$address" ] || return 0
    type -P ip >/dev/null || refuse "--address needs the program ip: install iproute2"
    type -P "${announce[0]}" >/dev/null || refuse "--address needs the program ${announce[0]}: install $package"
    ip link show dev "$device" &>/dev/null || refuse "there is no device '$device': 'ip link' lists the devices"
    ip address show to "$address" &>/dev/null || refuse "'$address' is not a valid address: use one like 10.0.0.50/24 or fd00::50/64"
    # Refuses an address that the machine already uses. An address that a guard has added expires and is never
    # preferred. Expiry alone does not identify such an address, because addresses from DHCP expire too.
    [ -z "$(ip -o address show to "${address%/*}" permanent; ip -o address show to "${address%/*}" -deprecated)" ] ||
        refuse "${address%/*} is a permanent address of this machine: remove it from the network configuration, or choose another one"
    local cap_net_raw=13
    [[ $(</proc/self/status) =~ CapEff:.([0-9a-f]+) ]]
    { ((16#${BASH_REMATCH[1]} >> cap_net_raw & 1)) && ip link set dev "$device" 2>/dev/null; } ||
        refuse "--address needs the capabilities CAP_NET_ADMIN and CAP_NET_RAW: run this command as root on the host, or grant them"
    promote_secondaries 2>/dev/null || refuse "--address needs the setting net.ipv4.conf.$device.promote_secondaries=1: set it with sysctl"
}

# If the device is reconfigured, the service's address may become its primary address. By default, removing the primary
# address would also remove the device's other addresses.
promote_secondaries() {
    local setting=/proc/sys/net/ipv4/conf/$device/promote_secondaries
    [[ $address == *:* || $(<"$setting") == 1 ]] || echo 1 >"$setting"
}

# Succeeds if more than $1 ms remain until the deadline, and sets left_ms.
remains() {
    local uptime
    read -r uptime _ </proc/uptime && (((left_ms = deadline_ms - 10#${uptime/./}0) > $1))
}

# Handles a new deadline: renews the address, and prints the reply. The kernel removes the address when its lifetime
# ends. The lifetime counts from the moment at which 'ip' actually runs, so a slow call is repeated.
renew() {
    local reply=ok
    [ "$address" ] || { echo $reply && return; }
    if [[ $(ip -o link show dev "$device") != *LOWER_UP* ]]; then
        ((renewals)) || refuse "the device $device is down"
        reply='no carrier'
    fi
    promote_secondaries || refuse "cannot set promote_secondaries on the device $device"
    while :; do
        remains 1000 || refuse "the lease was renewed too late"
        ip address replace "$address" dev "$device" valid_lft $((left_ms / 1000)) preferred_lft 0 "${options[@]}" ||
            refuse "cannot set the address $address"
        remains $((left_ms - 500)) && break
    done
    # Repeats the announcement of the address, because neighbours may miss it, or be unreachable when it is sent.
    if ((!is_stopping && (renewals < 5 || renewals % 10 == 0))) && [ "$reply" = ok ]; then
        "${announce[@]}" >&2 &
    fi
    echo "$reply"
}

# Succeeds if any other process is running. 'kill -0 -1' would not do, because it also finds zombies, which process 1
# does not reap while it waits for input.
are_others_running() {
    local file stat
    for file in /proc/[0-9]*/stat; do
        read -r stat <"$file" && [[ $stat != "1 "* && $stat != "$BASHPID "* && $stat != *") Z "* ]] && return
    done
}

# Sends a signal only to the daemon's first process, the child of run_daemon. These signals could kill the daemon's
# workers.
signal_daemon() {
    local file stat parent
    for file in /proc/[0-9]*/stat; do
        read -r stat <"$file" && read -r _ parent _ <<<"${stat##*) }" && ((parent == runner)) && kill "-$1" "${stat%% *}"
    done
}

run_daemon() {
    trap : TERM
    # Resets SIGINT and SIGQUIT, which a background command would otherwise ignore.
    (trap - INT QUIT && remains 0 && exec -- "$@" >&3 2>&3 3>&-)
    local code=$? hint=
    ((code)) || hint=", but it must stay in the foreground"
    echo "the daemon exited with code $code$hint"
}

if [ "$mode" = probe ]; then
    probe "$1"
    exit
fi

# Discards the shell's own messages about killed processes, which would only confuse the reader of the daemon's output.
exec 3>&2 2>/dev/null
renewals=0 is_stopping=0
read -r deadline_ms || exit 0
{ (renew 2>&3) && run_daemon "$@"; } </dev/null &
runner=$!
while remains 0 && printf -v timeout_s %d.%03d $((left_ms / 1000)) $((left_ms % 1000)) && read -r -t "$timeout_s" request; do
    case $request in
        stop)
            is_stopping=1
            kill -TERM -1
            kill -CONT -1
            # A start script may exit before the daemon that it has started.
            { while are_others_running; do sleep 0.01; done && echo stopped; } &
            ;;
        HUP | USR1) signal_daemon "$request" & ;;
        *)
            deadline_ms=$request renewals=$((renewals + 1))
            renew 2>&3 &
            ;;
    esac
    disown
done

while kill -KILL -1; do
    sleep 0.01
done
if [ "$address" ]; then
    ip address delete "$address" dev "$device"
    found=$(ip -o address show to "${address%/*}") && [ -z "$found" ]
fi
