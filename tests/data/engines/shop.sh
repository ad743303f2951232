#!/bin/sh
# Starts the Compose project `shop` in /tmp/shop. It publishes no port. Its images are `bb` under the usual names.
set -eu
mkdir -p /tmp/shop/data
cd /tmp/shop
chmod 755 .
chown nobody data
for image in postgres redis nginx; do docker tag bb "$image"; done
echo 'shop_orders_total 7' >metrics
touch healthy
cat >nginx.conf <<'END'
daemon off;
pid /tmp/pid;
events {}
http {
  access_log off;
  server { listen 8080; location = /stub_status { stub_status; } }
  server { listen 8000; root /shop; }
}
END
cat >db <<'END'
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
[ -e /shop/data/base ] || { initdb --no-sync /shop/data && echo 'host all all all scram-sha-256' >>/shop/data/pg_hba.conf; }
exec postgres -D /shop/data -h '*' -k /tmp -F
END
# It ends with 0 at SIGTERM, and doubles its memory while /shop/leak.NAME exists.
cat >worker <<'END'
trap 'exit 0' TERM
text=x
while :; do
  if [ -e "/shop/leak.$1" ]; then text=$text$text; else sleep 1; fi
done
END
cat >docker-compose.yml <<'END'
version: '2.4'
x-service: &service
  image: bb
  user: nobody
  restart: always
  cgroup_parent: /watchkeep-test
  volumes: ['/usr:/usr:ro', '.:/shop']
  tmpfs: ['/var/lib/nginx:uid=65534']
services:
  web:
    <<: *service
    command: &nginx nginx -e stderr -c /shop/nginx.conf
    labels: {prometheus.io/scrape: 'true', prometheus.io/port: '8000'}
    healthcheck: {test: 'test -e /shop/healthy', interval: 3s}
  proxy: {<<: *service, image: nginx, command: *nginx}
  db: {<<: *service, image: postgres, command: sh /shop/db, stop_signal: SIGINT}
  cache: {<<: *service, image: redis, command: "redis-server --protected-mode no --save ''"}
  worker: {<<: *service, restart: 'no', command: sh /shop/worker worker}
  report: {<<: *service, restart: 'no', command: sh /shop/worker report, mem_limit: 16m, memswap_limit: 16m}
networks:
  default: {ipam: {config: [{subnet: '172.30.${SUBNET:-1}.0/24'}]}}
END
cat >sql <<'END'
docker exec shop_db_1 /usr/lib/postgresql/*/bin/psql -h /tmp postgres -c "$1"
END
docker-compose up -d
timeout 60 sh -c 'until sh sql "SELECT 1"; do sleep 0.5; done'
