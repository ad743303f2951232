packages: [apache2-bin]
start: |
  modules=/usr/lib/apache2/modules
  cat >apache.conf <<END
  ServerRoot $PWD
  ServerName localhost
  PidFile $PWD/pid
  ErrorLog $PWD/error.log
  Listen 127.0.0.1:80
  LoadModule mpm_event_module $modules/mod_mpm_event.so
  LoadModule authz_core_module $modules/mod_authz_core.so
  LoadModule authz_host_module $modules/mod_authz_host.so
  LoadModule status_module $modules/mod_status.so
  User nobody
  Group nogroup
  ServerLimit 4
  StartServers 1
  ThreadsPerChild 10
  MaxRequestWorkers 10
  <Location "/server-status">
    SetHandler server-status
    Require local
  </Location>
  END
  run apache2 -f "$PWD/apache.conf" -DFOREGROUND
found: {}
monitor: [{}]
processes: $(cat pid) $(pgrep -P "$(cat pid)")
faults:
  # Each has begun to ask for a page.
  - fires: [ApacheWorkersBusy]
    do: for _ in {1..9}; do { printf 'GET / HTTP/1.1\r\n'; sleep 25; } >/dev/tcp/127.0.0.1/80 & done
  - fires: [ApacheDown]
    do: stop "$(cat pid)"
