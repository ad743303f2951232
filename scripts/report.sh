# The stages of scripts/test and its last lines. Sourced, not run.
# shellcheck shell=bash

# Each stage that runs tests leaves NAME.xml here, in JUnit's format.
export WATCHKEEP_TEST_REPORTS=$TARGET_DIR/reports
rm -rf "$WATCHKEEP_TEST_REPORTS"
mkdir -p "$WATCHKEEP_TEST_REPORTS"
STAGES=() BROKEN=() LEFT_OUT=()
# A test that lacks a program fails with this message (`skip` in src/common/base/testing.rs).
NEEDS='SKIPPED: needs '
SKIPPED="(skipped or ((failure or error) and contains(., '$NEEDS')))"
FAILED="((failure or error) and not($SKIPPED))"

# stage NAME COMMAND...: runs it and records its time. After a failure the other stages still run.
stage() {
  local began=$SECONDS status
  say "stage: $1"
  set +e
  (set -e; "${@:2}")
  status=$?
  set -e
  STAGES+=("$(printf '%-10s %3d min %02d s' "$1" $(((SECONDS - began) / 60)) $(((SECONDS - began) % 60)))")
  [ "$status" -eq 0 ] || BROKEN+=("$1")
}

# nextest REPORT ARGUMENT...: failed tests are left to the report, which tells them from skipped ones.
nextest() {
  local junit=target/nextest/$PROFILE/junit.xml status=0
  rm -f "$junit"
  cargo nextest run --locked --profile "$PROFILE" --failure-output never --final-status-level none "${@:2}" || status=$?
  if [ -f "$junit" ]; then mv "$junit" "$WATCHKEEP_TEST_REPORTS/$1.xml"; fi
  # 100: it ran, and tests failed.
  [ "$status" -eq 0 ] || { [ "$status" -eq 100 ] && [ -n "$(cases "failure or error" @name "$1")" ]; }
}

# as_test NAME COMMAND...: counts a command as one test.
as_test() {
  local began=$SECONDS log=$WATCHKEEP_TEST_REPORTS/$1.log failure=
  "${@:2}" 2>&1 | tee "$log" || failure="<failure>$(tail -n 30 "$log" | tr -cd '[:print:]\n' | xmlstarlet esc)&#10;</failure>"
  printf '<testcase classname="scripts" name="%s" time="%d">%s</testcase>\n' "$1" $((SECONDS - began)) "$failure" \
    >"$WATCHKEEP_TEST_REPORTS/$1.xml"
}

# cases CONDITION VALUE [REPORT]: a line with this value for each test case that meets the condition; both are XPath.
cases() {
  local file
  for file in "$WATCHKEEP_TEST_REPORTS"/${3:-*}.xml; do
    if [ -f "$file" ]; then xmlstarlet sel -T -t -m "//testcase[$1]" -v "$2" -n "$file" || [ $? -eq 1 ]; fi
  done
}

# Prints the failures, what did not run and the times; fails unless all that had to run has passed.
report() {
  local name='@classname, " ", @name' passed failed skipped line
  cases "$FAILED" "concat('--- ', $name, ' ---
', substring(concat(failure, error), 1, 3000), '
', substring(system-err[string-length() > string-length(../failure) + 80], 1, 6000))"
  # With the start of the cause, since a cut log may keep no more than these lines.
  cases "$FAILED" "concat('FAILED: ', $name, ': ', substring(normalize-space(concat(failure, error)), 1, 600))"
  cases "$SKIPPED" "concat('SKIPPED: ', $name, ' needs ', substring-before(substring-after(., '$NEEDS'), '
'))"
  cases 'true()' "concat(@time, ' ', $name)" | sort -rn >"$WATCHKEEP_TEST_REPORTS/times.txt"
  passed=$(cases 'not(failure or error or skipped)' 1 | wc -l)
  failed=$(cases "$FAILED" 1 | wc -l)
  skipped=$(cases "$SKIPPED" 1 | wc -l)
  if [ -n "${CI:-}" ]; then failed=$((failed + skipped)) skipped=0; fi
  for line in "${STAGES[@]}"; do echo "$line"; done
  printf '%-10s %3d min %02d s; each test: %s\n' total $((SECONDS / 60)) $((SECONDS % 60)) "$WATCHKEEP_TEST_REPORTS/times.txt"
  echo "WATCHKEEP_TEST_SEED=$WATCHKEEP_TEST_SEED"
  for line in "${LEFT_OUT[@]}"; do echo "left out: $line"; done
  for line in "${BROKEN[@]}"; do echo "FAILED: the stage $line"; done
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$failed" -eq 0 ] && [ ${#BROKEN[@]} -eq 0 ]
}
