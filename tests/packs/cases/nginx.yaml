packages: [nginx]
start: |
  mkdir -p logs tmp
  cat >nginx.conf <<END
  daemon off; user root; worker_processes 1; pid $PWD/pid; error_log $PWD/error.log;
  events { worker_connections 10; }
  http {
    access_log off;
    client_body_temp_path tmp/1; proxy_temp_path tmp/2; fastcgi_temp_path tmp/3; uwsgi_temp_path tmp/4; scgi_temp_path tmp/5;
    server { listen 127.0.0.1:8080; location = /stub_status { stub_status; } }
  }
  END
  run nginx -p "$PWD" -c "$PWD/nginx.conf"
found: {}
monitor: [{}]
processes: $(cat pid) $(pgrep -P "$(cat pid)")
faults:
  # Each has begun to ask for a page.
  - fires: [NginxDropsConnections]
    do: for _ in {1..40}; do { printf 'GET / HTTP/1.1\r\n'; sleep 3; } >/dev/tcp/127.0.0.1/8080 & done
  - fires: [NginxDown]
    do: stop "$(cat pid)"
