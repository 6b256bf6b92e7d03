# shellcheck shell=bash
# The platforms that have packages, and their names in each ecosystem. To be sourced.
#
#   platform_of "$TARGET"    sets the variables below, for this machine if TARGET is empty; or lists the known targets and ends the script
#
# $platform is `other` on a machine without packages. $cross is empty if the platform is that of this machine.
# shellcheck disable=SC2034 # the scripts that source this file read the variables

# The oldest glibc that the shared libraries run on: that of RHEL 8, and the one that Node itself needs.
export PONOS_GLIBC=2.28
# The first macOS for arm64.
export MACOSX_DEPLOYMENT_TARGET=11.0

# Understands the spellings of Rust, Go, Node, Docker and uname.
platform_name() {
    local words
    words=$(printf '%s\n' "$1" | tr '[:upper:]' '[:lower:]' |
        sed -E 's,[/_ ],-,g; s/aarch64/arm64/; s/x86-64|amd64/x64/; s/(apple-)?darwin|macosx?|osx|mac/macos/; s/-unknown//; s/-(gnu|msvc|v8)$//' |
        sed -E 's/pc-windows/windows/; s/^win(32)?-/windows-/')
    case $words in
    linux-x64 | x64-linux) echo linux-x64 ;;
    linux-arm64 | arm64-linux) echo linux-arm64 ;;
    linux-x64-musl | x64-linux-musl | alpine-x64 | musllinux-x64) echo linux-x64-musl ;;
    macos-arm64 | arm64-macos) echo macos-arm64 ;;
    windows-x64 | x64-windows) echo windows-x64 ;;
    *) echo other ;;
    esac
}

platform_of() {
    local host manylinux=manylinux_${PONOS_GLIBC/./_}
    host=$(rustc --print host-tuple)
    platform=$(platform_name "${1:-$host}")
    case $platform in
    linux-x64)
        triple=x86_64-unknown-linux-gnu zig_target=x86_64-linux-gnu.$PONOS_GLIBC suffix=so
        wheel_platform=${manylinux}_x86_64 node_platform=linux-x64 go_platform=linux_amd64 jna_platform=linux-x86-64
        ;;
    linux-arm64)
        triple=aarch64-unknown-linux-gnu zig_target=aarch64-linux-gnu.$PONOS_GLIBC suffix=so
        wheel_platform=${manylinux}_aarch64 node_platform=linux-arm64 go_platform=linux_arm64 jna_platform=linux-aarch64
        ;;
    linux-x64-musl)
        triple=x86_64-unknown-linux-musl zig_target=x86_64-linux-musl suffix=so
        wheel_platform=musllinux_1_2_x86_64 node_platform=linux-x64-musl go_platform=linux_amd64_musl jna_platform=linux-x86-64-musl
        ;;
    macos-arm64)
        triple=aarch64-apple-darwin zig_target=aarch64-macos.$MACOSX_DEPLOYMENT_TARGET-none suffix=dylib
        wheel_platform=macosx_${MACOSX_DEPLOYMENT_TARGET/./_}_arm64 node_platform=darwin-arm64 go_platform=darwin_arm64 jna_platform=darwin-aarch64
        ;;
    windows-x64)
        triple=x86_64-pc-windows-gnu suffix=dll wheel_platform=win_amd64 node_platform=win32-x64
        ;;
    other)
        if [ -n "$1" ]; then
            echo "unknown TARGET '$1': use linux-x64, linux-arm64, linux-x64-musl, macos-arm64 or windows-x64. On another Unix, install from source; see docs/install.md" >&2
            exit 2
        fi
        triple=$host
        ;;
    esac
    cross=
    [ "$triple" = "$host" ] || cross=yes
}
