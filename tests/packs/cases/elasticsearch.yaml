packages: [curl, nginx, openssl]
start: |
  mkdir data logs tmp
  mount -t tmpfs -o size=400m none data
  cp -r "$SERVER/libexec/opensearch/config" .
  sed -i '/^-Xm[sx]/d; /Xlog/d' config/jvm.options
  printf '%s\n' -Xms512m -Xmx512m -XX:TieredStopAtLevel=1 >>config/jvm.options
  cat >config/opensearch.yml <<END
  discovery.type: single-node
  path: {data: $PWD/data, logs: $PWD/logs}
  thread_pool.write: {size: 1, queue_size: 2}
  END
  cat >env <<'END'
  send() { curl -fsS -X "$1" "http://127.0.0.1:9200/$2" -H 'Content-Type: application/json' -d "${3:-}"; }
  start() {
    # It refuses to run as root.
    OPENSEARCH_JAVA_HOME=$SERVER/lib/jvm OPENSEARCH_PATH_CONF=$PWD/config OPENSEARCH_TMPDIR=$PWD/tmp \
      run unshare --user --map-user=1 --map-group=1 "$SERVER/libexec/opensearch/bin/opensearch" -p "$PWD/pid"
    until send GET '_cluster/health?wait_for_status=green'; do sleep 0.5; done
  }
  END
  . ./env
  start
  send PUT orders '{"settings": {"number_of_replicas": 0}}'
  # This build has no security plugin.
  openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out ca.pem -subj /CN=search -addext subjectAltName=IP:127.0.0.1
  echo 'exporter:{PLAIN}canary-7' >accounts
  cat >nginx.conf <<END
  daemon off; user root; pid $PWD/nginx.pid; error_log $PWD/error.log;
  events {}
  http {
    access_log off;
    client_body_temp_path $PWD/tmp; proxy_temp_path $PWD/tmp; fastcgi_temp_path $PWD/tmp;
    uwsgi_temp_path $PWD/tmp; scgi_temp_path $PWD/tmp;
    server {
      listen 127.0.0.1:9243 ssl; ssl_certificate $PWD/ca.pem; ssl_certificate_key $PWD/key.pem;
      auth_basic search; auth_basic_user_file $PWD/accounts;
      location / { proxy_pass http://127.0.0.1:9200; }
    }
  }
  END
  run /usr/sbin/nginx -e "$PWD/error.log" -c "$PWD/nginx.conf"
found: {address: "http://127.0.0.1:9200"}
secrets: {password: canary-7}
monitor:
  - set: {address: "https://127.0.0.1:9243", user: exporter}
    files: {ca: ca.pem}
busy: |
  . ./env
  send POST orders/_doc '{"price": 7}'
  send GET orders/_search '{"size": 1, "aggs": {"prices": {"terms": {"field": "price"}}}}' >/dev/null
processes: $(cat pid)
faults:
  - fires: [ElasticsearchYellow]
    do: |
      . ./env; send PUT copied '{"settings": {"number_of_replicas": 1}}'
    undo: . ./env; send DELETE copied
  - fires: [ElasticsearchRed]
    do: |
      . ./env; send PUT 'homeless?wait_for_active_shards=0' '{"settings": {"routing.allocation.require._name": "gone"}}'
    undo: . ./env; send DELETE homeless
  - fires: [ElasticsearchDiskFull]
    do: fallocate -l 350m data/fill
    undo: rm data/fill
  - fires: [ElasticsearchRejectsRequests]
    do: |
      for _ in {1..500}; do printf '%s\n' '{"index": {}}' '{"price": 7}'; done >bulk
      curl -sS --parallel --parallel-immediate -H 'Content-Type: application/json' --data-binary @bulk \
        'http://127.0.0.1:9200/orders/_bulk?filter_path=errors&timeout=[10-39]s'
    undo: ""
  - fires: [ElasticsearchMemoryShort]
    do: |
      . ./env; send PUT _cluster/settings '{"transient": {"indices.breaker.request.limit": "1kb"}}'
    undo: |
      . ./env; send PUT _cluster/settings '{"transient": {"indices.breaker.request.limit": null}}'
  - fires: [ElasticsearchDown]
    do: stop "$(cat pid)"
    undo: . ./env; start
promtool:
  ElasticsearchNoCluster: a single node is always its own master
