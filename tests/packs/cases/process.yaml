packages: [lsof]
start: |
  # Names that nothing else on this machine has.
  cp "$(command -v sleep)" wk-sleeps
  cp "$(command -v tail)" wk-reads
  run ./wk-sleeps 100000
  echo $! >pid
monitor:
  - {set: {names: "wk-sleeps,wk-reads"}}
faults:
  - fires: [ProcessFilesHigh]
    do: |
      touch file{1..12}
      ulimit -n 16
      run ./wk-reads -f file{1..12}
  - fires: [ProcessGone]
    # The exporter counts a zombie until init has reaped it.
    do: stop "$(cat pid)"; while [ -e "/proc/$(cat pid)" ]; do sleep 0.1; done
