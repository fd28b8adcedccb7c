# shellcheck shell=bash
# Runs a command until the input ends, which it also does when the JVM dies. If this is process 1 of a PID namespace, the kernel then kills
# all the command's processes. Otherwise this script kills those of its session.
#
#   arguments  DIRECTORY SCRATCH [HIDDEN-PATH...] -- PROGRAM...
#   variables  CONSORT_START is a script for sh that prints 'started' and executes the program. It runs without privileges
#   input      lines with a signal for all processes: STOP, CONT or TERM
#   output     'started', and later 'exit CODE'. Without 'started', the command has not run
#   errors     the output of the command, or why it can't start
unset CONSORT_GUARD
directory=$1 scratch=$2 request=
shift 2
hidden=()
while [ "$1" != -- ]; do
    hidden+=("$1")
    shift
done
shift

# Prints one line of the mount table. One call of 'mount' for the whole table is much faster than one call for each
# mount.
plan() {
    local word
    for word; do
        word=${word//\\/\\134} word=${word// /\\040} word=${word//$'\t'/\\011}
        printf '%s ' "${word//$'\n'/\\012}"
    done
    echo
}

# Prints the mounts of the job's root directory. The new root contains everything in the old root, plus paths that are
# the same on all members, so that a checkpoint may refer to those paths.
plan_root() {
    local path
    for path in /*; do
        if [[ $path == /job || $path == /.consort ]]; then
            continue
        elif [ -L "$path" ]; then
            links+=("$path")
        elif [ -d "$path" ]; then
            plan "$path" "$root$path" none rbind,X-mount.mkdir
        fi
    done
    plan "$directory" "$root/job" none bind,X-mount.mkdir
    plan "$scratch" "$root/.consort" none bind,X-mount.mkdir
    [ ! -d /dev/shm ] || plan job-shm "$root/dev/shm" tmpfs nosuid,nodev
    for path in "${hidden[@]}"; do
        if [ -d "$path" ]; then
            plan hidden "$root$path" tmpfs ro,mode=555
        elif [ -e "$path" ]; then
            plan /dev/null "$root$path" none bind
        fi
    done
}

enter_root() {
    local root=$scratch/root links=()
    mkdir "$root" && mount -n -t tmpfs -o mode=755,size=1m,unbindable root "$root" &&
        plan_root >"$root/.fstab" && mount -n --all --fstab "$root/.fstab" &&
        { ((${#links[@]} == 0)) || cp -P "${links[@]}" "$root"; } &&
        cd "$root" && mount -n --move . /
}

# Runs the command, and prints its exit code. In a PID namespace, the command gets no capabilities, so it can neither
# undo the mounts nor reach hidden files through this process.
run() {
    local wrapper=()
    [ $$ != 1 ] || wrapper=("$(PATH=$PATH:/usr/sbin:/sbin type -P chroot || echo chroot)" . setpriv --no-new-privs --bounding-set=-all --inh-caps=-all --ambient-caps=-all)
    # Discards the shell's own messages about killed processes, which would only confuse the reader of the job's output.
    exec 3>&2 2>/dev/null
    trap : TERM
    # shellcheck disable=SC2016
    (exec "${wrapper[@]}" sh -c 'eval "$CONSORT_START"' consort-job "$@" 2>&3 3>&-)
    echo "exit $?"
}

# Sends a signal to all processes of the command. Succeeds if there was at least one such process.
signal() {
    if [ $$ = 1 ]; then
        kill "-$1" -1
        return
    fi
    local file stat state session found=1
    for file in /proc/[0-9]*/stat; do
        read -r stat <"$file" && read -r state _ _ session _ <<<"${stat##*) }" &&
            [[ $session == "$$" && $state != Z && ${stat%% *} != "$$" ]] && kill "-$1" "${stat%% *}" && found=0
    done
    return $found
}

[ $$ != 1 ] || enter_root >&2 || exit
# The command gets a process group of its own, and ignores no signals.
set -m
run "$@" </dev/null &
runner=$!
set +m
exec 2>/dev/null
trap '' PIPE
# A read that times out may have received part of a line, so the parts are joined.
while read -r -t 1 part || (($? > 128)); do
    request+=$part
    case $request in
        STOP | CONT | TERM) signal "$request"; request= ;;
    esac
    # The command can kill the process that reports its exit code. In that case, report the exit here.
    [ -z "$runner" ] || kill -0 "$runner" || { echo 'exit 137'; runner=; }
done
while [ $$ != 1 ] && signal KILL; do
    sleep 0.01
done
