packages: [haproxy, openssl]
start: |
  for days in 1 10 90; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days $days -subj "/CN=mail $days" \
      -keyout key -out cert
    cat cert key >$days.pem
  done
  cat >serve <<'END'
  if [ -f pid ]; then kill "$(cat pid)"; fi
  # One that has ended may be there for longer, where nobody asks how.
  while [ -f pid ] && readlink "/proc/$(cat pid)/exe"; do sleep 0.1; done
  printf '%s\n' defaults '  mode http' '  timeout client 5s' 'frontend mail' "  bind $ADDRESS:993 ssl crt $1.pem" >cfg
  setsid haproxy -db -f cfg >>out 2>&1 </dev/null &
  echo $! >pid
  END
  bash serve 90
monitor:
  - {set: {targets: "${host}:993"}}
faults:
  - fires: [CertificateEnds]
    do: bash serve 10
  - fires: [CertificateEndsNow]
    do: bash serve 1
  - fires: [CertificateUnknown]
    do: stop "$(cat pid)"
