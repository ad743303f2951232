packages: [nginx, openssl]
start: |
  mkdir -p logs tmp
  head -c 4000 /dev/zero | tr '\0' x >page
  for days in 5 90; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days $days -subj "/CN=web $days" \
      -addext "subjectAltName=IP:$ADDRESS" -keyout $days.key -out $days.pem
  done
  cp 90.pem used.pem
  cp 90.key used.key
  echo 'limit_rate 0;' >rate
  cat >nginx.conf <<END
  daemon off; user root; worker_processes 1; pid $PWD/pid; error_log $PWD/error.log;
  events {}
  http {
    access_log off;
    client_body_temp_path tmp/1; proxy_temp_path tmp/2; fastcgi_temp_path tmp/3; uwsgi_temp_path tmp/4; scgi_temp_path tmp/5;
    server {
      listen $ADDRESS:443 ssl;
      ssl_certificate $PWD/used.pem; ssl_certificate_key $PWD/used.key;
      root $PWD;
      include $PWD/rate;
    }
  }
  END
  run nginx -p "$PWD" -c "$PWD/nginx.conf"
# What the nodes trust.
node: cat "$HOST_HOME/5.pem" "$HOST_HOME/90.pem" >>/etc/ssl/certs/ca-certificates.crt
monitor:
  - {set: {targets: "https://${host}/page"}}
edits:
  WebsiteSlow: ["> 3", "> 0.5"]
processes: $(cat pid) $(pgrep -P "$(cat pid)")
faults:
  - fires: [WebsiteCertificateEnds]
    do: cp 5.pem used.pem; cp 5.key used.key; kill -HUP "$(cat pid)"
  # The page takes a second.
  - fires: [WebsiteSlow]
    do: echo 'limit_rate 3500;' >rate; kill -HUP "$(cat pid)"
  - fires: [WebsiteDown]
    do: stop "$(cat pid)"
