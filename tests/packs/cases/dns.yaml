packages: [dnsmasq-base, bind9-dnsutils]
start: |
  run dnsmasq --keep-in-foreground --conf-file=/dev/null --user=root --pid-file="$PWD/pid" --no-resolv --no-hosts \
    --bind-interfaces --listen-address="$ADDRESS" --address=/shop.example/10.0.0.9
monitor:
  - {set: {targets: "${host}", query: www.shop.example}}
edits:
  DnsSlow: ["> 0.5", "> 0.3"]
processes: $(cat pid)
faults:
  # It gets a turn about once in a second.
  - fires: [DnsSlow]
    do: |
      run bash -c 'while kill -STOP "$(cat pid)"; do sleep 1.1; kill -CONT "$(cat pid)"; sleep 0.05; done'
      echo $! >turns
    undo: kill "$(cat turns)"; kill -CONT "$(cat pid)"
  - fires: [DnsFails]
    do: stop "$(cat pid)"
