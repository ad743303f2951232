packages: [redis-server]
start: |
  run redis-server --port 6379 --bind "$ADDRESS" --protected-mode no --save ''
  echo $! >pid
monitor:
  - {set: {targets: "${host}:6379"}}
faults:
  - fires: [PortClosed]
    do: stop "$(cat pid)"
