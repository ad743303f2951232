packages: [curl]
start: |
  cat >application.properties <<END
  management.endpoints.web.exposure.include=health,prometheus
  spring.datasource.hikari.maximum-pool-size=1
  spring.datasource.hikari.connection-timeout=250
  server.tomcat.basedir=tomcat
  logging.exception-conversion-word=%nopex
  END
  cat >env <<'END'
  get() { curl -fsS "http://127.0.0.1:8080/$1"; }
  start() {
    ulimit -n 1000
    run java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$SERVER:$SERVER/jars/*" shop.Shop
    echo $! >pid
    until get actuator/health; do sleep 0.5; done
  }
  END
  . ./env
  start
monitor:
  - {set: {targets: "${host}:8080"}}
busy: . ./env; get orders
edits:
  # The span has to hold the last scrape of one process and the first of the next.
  JavaRestarts: ["[20s]) > 2", "[90s]) > 0"]
processes: $(cat pid)
faults:
  - fires: [JavaRequestsFail]
    do: . ./env; get break
    undo: . ./env; get repair
  - fires: [JavaHeapFull]
    do: . ./env; get leak/memory
    undo: . ./env; get repair; get collect
  - fires: [JavaPausesLong]
    do: run bash -c '. ./env; while get collect; do :; done'; echo $! >collector
    undo: stop "$(cat collector)"
  - fires: [JavaPoolExhausted]
    do: . ./env; get leak/connection
    undo: . ./env; get repair
  - fires: [JavaFilesHigh]
    do: . ./env; get leak/files
    undo: . ./env; get repair
  - fires: [JavaRestarts]
    do: . ./env; stop -KILL "$(cat pid)"; start
    undo: ""
  - fires: [JavaDown]
    do: stop "$(cat pid)"
    undo: . ./env; start
