# Functions that .ci/run and .ci/outside source.

die() {
    echo "ci: $*" >&2
    exit 1
}

# Prints the directory of the JDK with the given version. JDK locations differ between machines, so this reads the
# version from the file "release" in each JDK.
jdk_home() {
    local wanted=$1 home
    for home in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        if [ -x "$home/bin/javac" ] && grep -q "^JAVA_VERSION=\"$wanted[.\"]" "$home/release" 2>/dev/null; then
            echo "$home"
            return 0
        fi
    done
    return 1
}

# install_missing COMMAND=PACKAGE...: installs what the build needs. If possible, it also installs the package of each
# named command that is missing; without these commands, tests fail. For a package that has no command, name one of its
# folders instead.
install_missing() {
    local missing=() tool
    command -v git >/dev/null || missing+=(git)
    command -v mvn >/dev/null || missing+=(maven)
    jdk_home 17 >/dev/null || missing+=(openjdk-17-jdk-headless)
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
        for tool; do
            type -P "${tool%%=*}" >/dev/null || [ -d "${tool%%=*}" ] || missing+=("${tool#*=}")
        done
    fi
    [ ${#missing[@]} -gt 0 ] || return 0
    if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
        die "missing: ${missing[*]}. Install them, or run as root on a Debian-like system to have them installed."
    fi
    echo "ci: installing ${missing[*]}"
    export DEBIAN_FRONTEND=noninteractive
    apt-get update -qq
    apt-get install -y -qq "${missing[@]}"
    command -v mvn >/dev/null || die "apt-get has installed ${missing[*]}, but there is still no mvn on the PATH"
}

# install_from_conda_forge FOLDER PACKAGE=VERSION...: installs programs that Debian lacks, and puts them on the PATH.
install_from_conda_forge() {
    local package prefix
    for package in "${@:2}"; do
        prefix=$1/${package/=/-}
        if [ ! -e "$prefix/installed" ]; then
            command -v micromamba >/dev/null || die "$package comes from conda-forge: install micromamba, and try again"
            echo "ci: installing $package"
            micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$package" || die "cannot install $package"
            touch "$prefix/installed"
        fi
        export PATH=$prefix/bin:$PATH
    done
}
