# shellcheck shell=bash
# The languages that a script is asked for: all of them, unless its argument names one. To be sourced.
#
#   languages_of "$@"     sets $languages, or says how the script is called and ends it

languages_of() {
    case ${1:-all} in
    python | node | go | kotlin) languages=("$1") ;;
    all)
        languages=(python node go)
        if command -v mvn >/dev/null && command -v jar >/dev/null; then
            languages+=(kotlin)
        else
            echo "kotlin: skipped: it needs a JDK 17 and Maven" >&2
        fi
        ;;
    *)
        echo "usage: $0 [python|node|go|kotlin|all]" >&2
        exit 2
        ;;
    esac
}
