# shellcheck shell=bash
# Adds the programs of tools/setup.sh to PATH, behind those of the machine. To be sourced at the root.

programs=$PWD/target/programs
export PATH=$PATH:/usr/sbin:$programs/bin
