#!/usr/bin/env bash
# Unpacks packages of Debian into a folder: debian.sh FOLDER ARCHITECTURE [--with-dependencies|--with-missing-dependencies] PACKAGE…
# apt gets a state of its own, so this needs no root, and the machine gets neither a package nor a second architecture.
set -euo pipefail

folder=$1 architecture=$2
shift 2
state=$(cd "$(dirname "$0")/../.." && pwd)/target/toolchains/apt-$architecture
command -v apt-get >/dev/null || { echo "apt-get of Debian is needed, to fetch: $*" >&2 && exit 1; }

apt() {
    apt-get -qq -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state" \
        -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" -o "APT::Sandbox::User=$(id -un)" "$@"
}

rm -rf "$state/archives"
mkdir -p "$folder" "$state/lists/partial" "$state/archives/partial"
if [ "$1" = --with-missing-dependencies ]; then cp /var/lib/dpkg/status "$state/status"; else : >"$state/status"; fi
apt update
if [[ $1 == --with-* ]]; then
    apt install --download-only --reinstall --no-install-recommends "${@:2}"
else
    (cd "$state/archives" && apt download "$@")
fi
for package in "$state"/archives/*.deb; do dpkg-deb --extract "$package" "$folder"; done
rm -r "$state/archives"
