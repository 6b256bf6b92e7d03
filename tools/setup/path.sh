# shellcheck shell=bash
# The environment for the programs of tools/setup/programs.sh, which follow the machine's own in PATH. To be sourced at the root.

programs=$PWD/target/programs
export PATH=$PATH:/usr/sbin:$programs/bin
# A virtual environment refuses an install for the user, which pip's settings may ask for.
export PIP_USER=0
