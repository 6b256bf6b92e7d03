# shellcheck shell=bash
# The languages that a script is asked for: all of them, unless its argument names some, such as `python,node`. To be sourced.
#
#   languages_of "$@"     sets $languages, or says how the script is called and ends it

languages_of() {
    local known='(python|node|go|kotlin)'
    if [[ ${1:-all} =~ ^$known(,$known)*$ ]]; then
        IFS=, read -ra languages <<<"$1"
    elif [ "${1:-all}" != all ]; then
        echo "usage: $0 [python|node|go|kotlin|all]" >&2
        exit 2
    elif command -v mvn >/dev/null && command -v jar >/dev/null; then
        languages=(python node go kotlin)
    else
        echo "kotlin: skipped: it needs a JDK 25 and Maven" >&2
        languages=(python node go)
    fi
}
