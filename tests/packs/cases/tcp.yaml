packages: [redis-server, netcat-openbsd]
start: |
  run redis-server --port 6379 --bind "$ADDRESS" --protected-mode no --save ''
  echo $! >pid
client: 'nc() { nc.openbsd "$@"; }'
monitor:
  - {set: {targets: "${host}:6379"}}
faults:
  - fires: [PortClosed]
    do: stop "$(cat pid)"
