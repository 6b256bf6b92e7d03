#!/usr/bin/env bash
# Builds a Python that runs on musl, to test the wheel for Alpine: musl-python.sh MUSL FOLDER
# MUSL has Debian's packages of musl, unpacked. The source is that of the Python in Debian unstable, and the interpreter is FOLDER/python.
set -euo pipefail

musl=$1 folder=$2
loader=$musl/lib/ld-musl-x86_64.so.1
# The packages expect /lib and /usr/lib to be one folder.
ln -sf "$loader" "$musl/usr/lib/x86_64-linux-musl/libc.so"
rm -rf "$folder"
mkdir -p "$folder/apt/lists/partial" "$folder/apt/sources"
cd "$folder"

apt() {
    apt-get -qq -o "Dir::State=$folder/apt" -o "Dir::Cache=$folder/apt" -o "Dir::Etc::sourceparts=$folder/apt/sources" \
        -o "APT::Sandbox::User=$(id -un)" "$@"
}

sed 's/^Types:.*/Types: deb-src/; s/^Suites: bookworm .*/Suites: bookworm sid/' /etc/apt/sources.list.d/debian.sources >apt/sources/debian.sources
apt update

# unpack PACKAGE FOLDER: the source as its makers have released it.
unpack() {
    local address file
    read -r address file _ < <(apt source --print-uris "$1" | grep "orig\.tar\.[a-z0-9]*'")
    curl --fail --silent --show-error --output "$file" "${address//\'/}"
    mkdir -p "$2"
    tar --extract --file "$file" --strip-components 1 --directory "$2"
}

unpack python3.15 .
unpack zlib/bookworm zlib

sed -e "s,/usr/\(lib\|include\)/x86_64-linux-musl,$musl&,g" -e "s,/lib/ld-musl-x86_64.so.1,$loader," \
    "$musl/usr/lib/x86_64-linux-musl/musl-gcc.specs" >musl.specs
# Python adds the include folder of the system that the compiler names, which must not be that of glibc.
cat >musl-gcc <<END
#!/bin/sh
case \$1 in *-print-multiarch) echo x86_64-linux-musl ;; *) exec gcc -specs "$folder/musl.specs" "\$@" ;; esac
END
chmod +x musl-gcc

(cd zlib && CC=$folder/musl-gcc CFLAGS=-fPIC ./configure --static && make libz.a) >zlib.log
export ZLIB_CFLAGS=-I$folder/zlib ZLIB_LIBS=$folder/zlib/libz.a CPPFLAGS=-I$folder/zlib LDFLAGS=-L$folder/zlib
./configure --quiet --build x86_64-pc-linux-musl --with-pkg-config=no CC="$folder/musl-gcc" OPT="-O0 -DNDEBUG"
make --silent --jobs "$(nproc)" >make.log 2>&1
