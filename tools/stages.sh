# shellcheck shell=bash
# Runs the parts of one script, such as installs.sh, one after the other, and counts them. To be sourced.
# The stages of the test tiers are in stages.toml.
#
#   stage "name" command args…   runs it; a failure is counted, told by $stage_status, and does not end the run
#   skip "name" "why"            says that a stage cannot run, because one before it has failed
#   tally                        the last command: prints the end of each failed stage, the times and the counts; it fails if a stage failed
#
# If ONLY is set, only the stages run whose names match this regular expression.

stages_passed=0
stages_failed=()
failed_logs=()
stages_skipped=0
stage_status=0
stage_times=()

stage_logs=$(mktemp -d)
trap 'rm -rf "$stage_logs"' EXIT

is_wanted() { [[ $1 =~ ${ONLY:-.} ]]; }

stage() {
    local name=$1 from=$SECONDS log=$stage_logs/stage-${#stage_times[@]} copy
    shift
    stage_status=0
    is_wanted "$name" || return 0
    printf '\n=== %s\n' "$name"
    # Not inside an `if` or `||`: that would switch errexit off for a command that is a shell function.
    exec {copy}> >(tee "$log")
    set +e
    (
        set -e
        unset ONLY # a script that this stage runs has stages of its own
        "$@"
    ) >&"$copy" 2>&1
    stage_status=$?
    set -e
    exec {copy}>&-
    count "$name" $((SECONDS - from)) "$log"
}

# count NAME SECONDS LOG: a stage has ended with $stage_status.
count() {
    stage_times+=("$(printf '%5d s  %s' "$2" "$1")")
    if [ "$stage_status" -eq 0 ]; then
        stages_passed=$((stages_passed + 1))
        printf '=== %s: ok in %d s\n' "$1" "$2"
    else
        stages_failed+=("$1")
        failed_logs+=("$3")
        printf '=== %s: FAILED (status %d) after %d s\n' "$1" "$stage_status" "$2"
    fi
}

skip() {
    stages_skipped=$((stages_skipped + 1))
    printf '\n=== %s: skipped: %s\n' "$1" "$2"
}

tally() {
    local each
    # Those who see only the end of a long log must find the cause there.
    for each in "${!stages_failed[@]}"; do
        printf '\n=== the last lines of %s\n' "${stages_failed[each]}"
        tail -n 40 "${failed_logs[each]}"
    done
    printf '\n'
    printf '%s\n' "${stage_times[@]}"
    printf '%5d s  in all' "$SECONDS"
    if [ "$stages_skipped" -gt 0 ]; then
        printf ', %d skipped' "$stages_skipped"
    fi
    printf '\n'
    if [ "${#stages_failed[@]}" -gt 0 ]; then
        printf 'failed: %s\n' "${stages_failed[@]}"
    fi
    printf '%d passed, %d failed\n' "$stages_passed" "${#stages_failed[@]}"
    [ "${#stages_failed[@]}" -eq 0 ] && [ "$stages_passed" -gt 0 ]
}
