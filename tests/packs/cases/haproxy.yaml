packages: [haproxy]
start: |
  for n in 1 2; do
    printf '%s\n' "defaults" "  mode http" "  timeout client 5s" "frontend web" "  bind 127.0.0.1:808$n" \
      "  http-request return status 200" >web$n.cfg
    run haproxy -db -f web$n.cfg
    echo $! >$n.pid
  done
  cat >haproxy.cfg <<END
  defaults
    mode http
    timeout connect 1s
    timeout client 30s
    timeout server 5s
  frontend metrics
    bind :8405
    http-request use-service prometheus-exporter if { path /metrics }
  frontend in
    bind 127.0.0.1:80
    maxconn 10
    default_backend web
  backend web
    server one 127.0.0.1:8081 check inter 200ms
    server two 127.0.0.1:8082 check inter 200ms
  END
  run haproxy -db -f haproxy.cfg
  echo $! >pid
found: {targets: "${host}:8405"}
monitor: [{}]
busy: for _ in 1 2 3; do { printf 'GET / HTTP/1.0\r\n\r\n' >&3; cat <&3; } 3<>/dev/tcp/127.0.0.1/80; done
processes: $(cat pid)
faults:
  - fires: [HaproxySessionsHigh]
    do: for _ in {1..9}; do sleep 8 >/dev/tcp/127.0.0.1/80 & done
  - fires: [HaproxyServerDown]
    do: kill "$(cat 2.pid)"
  - fires: [HaproxyBackendDown, HaproxyErrors]
    do: kill "$(cat 1.pid)"
  - fires: [HaproxyDown]
    do: stop "$(cat pid)"
