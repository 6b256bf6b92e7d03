# shellcheck shell=bash
# Runs the stages of a longer check one after the other, each with its time, and counts them. To be sourced.
#
#   stage "name" command args…   runs it; a failure is counted, told by $stage_status, and does not end the run
#   beside "name" program args…  starts it beside the stages that follow, in the time that they leave
#   await                        waits for what was started so, and counts it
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

beside_names=()
beside_pids=()
beside_logs=$(mktemp -d)
# A shell that is interrupted leaves what it has started in the background.
trap 'kill "${beside_pids[@]}" 2>/dev/null || true; rm -rf "$beside_logs"' EXIT

is_wanted() { [[ $1 =~ ${ONLY:-.} ]]; }

stage() {
    local name=$1 from=$SECONDS log=$beside_logs/stage-${#stage_times[@]} copy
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

beside() {
    local log=$beside_logs/${#beside_pids[@]}
    is_wanted "$1" || return 0
    beside_names+=("$1")
    shift
    date +%s >"$log.start"
    nice -n 19 "$@" >"$log" 2>&1 &
    beside_pids+=($!)
}

await() {
    local each log
    for each in "${!beside_pids[@]}"; do
        log=$beside_logs/$each
        printf '\n=== %s\n' "${beside_names[each]}"
        stage_status=0
        wait "${beside_pids[each]}" || stage_status=$?
        cat "$log"
        # It has written its last line when it ended.
        count "${beside_names[each]}" $(($(date -r "$log" +%s) - $(cat "$log.start"))) "$log"
    done
    beside_pids=()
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
