packages: [postgresql]
start: |
  # It refuses to run as root, and wants a user with a name: this one is everywhere.
  as="unshare --user --map-user=1 --map-group=1"
  export PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1):$PATH
  chmod 700 .
  $as initdb -D a -U postgres --auth=trust --no-locale
  cat >>a/postgresql.conf <<END
  listen_addresses = '127.0.0.1'
  unix_socket_directories = '$PWD'
  max_connections = 20
  archive_mode = on
  archive_command = 'true'
  deadlock_timeout = 100ms
  END
  run $as postgres -D a
  until psql -h 127.0.0.1 -U postgres -c "CREATE USER exporter WITH PASSWORD 'canary-7' CONNECTION LIMIT 5; GRANT pg_monitor TO exporter"; do sleep 0.2; done
  psql -h 127.0.0.1 -U postgres -c "CREATE TABLE t AS SELECT generate_series(1, 2) AS n"
  $as pg_basebackup -h 127.0.0.1 -U postgres -D b -R -X stream -c fast
  run $as postgres -D b -p 5433
found: {address: "127.0.0.1:5432"}
secrets: {password: canary-7}
monitor:
  - {}
  - {name: copy, set: {address: "127.0.0.1:5433"}}
busy: psql -h 127.0.0.1 -U postgres -c "UPDATE t SET n = n WHERE n = 3"
edits:
  PostgresReplicationLag: ["> 300", "> 3"]
  PostgresIdleInTransaction: ["> 600", "> 3"]
processes: $(head -1 a/postmaster.pid) $(pgrep -P "$(head -1 a/postmaster.pid)")
faults:
  - fires: [PostgresArchivingFails]
    do: |
      psql -h 127.0.0.1 -U postgres -c "ALTER SYSTEM SET archive_command = 'false'" -c "SELECT pg_reload_conf()"
      psql -h 127.0.0.1 -U postgres -c "INSERT INTO t VALUES (9)" -c "SELECT pg_switch_wal()"
  - fires: [PostgresDeadlocks]
    do: |
      for order in "1 2" "2 1"; do
        set -- $order
        psql -h 127.0.0.1 -U postgres -c "BEGIN; UPDATE t SET n = n WHERE n = $1; SELECT pg_sleep(1); UPDATE t SET n = n WHERE n = $2; COMMIT" &
      done
  - fires: [PostgresIdleInTransaction]
    do: "{ echo 'BEGIN; SELECT 1;'; sleep 12; } | psql -h 127.0.0.1 -U postgres &"
  - fires: [PostgresConnectionsHigh]
    do: for _ in {1..14}; do psql -h 127.0.0.1 -U postgres -c "SELECT pg_sleep(8)" & done
  - fires: [PostgresReplicationLag]
    do: |
      psql -h 127.0.0.1 -p 5433 -U postgres -c "SELECT pg_wal_replay_pause()"
      psql -h 127.0.0.1 -U postgres -c "INSERT INTO t VALUES (9)"
    undo: psql -h 127.0.0.1 -p 5433 -U postgres -c "SELECT pg_wal_replay_resume()"
  - fires: [PostgresReplicaLost]
    do: psql -h 127.0.0.1 -p 5433 -U postgres -c "ALTER SYSTEM SET primary_conninfo = 'port=1'" -c "SELECT pg_reload_conf()"
  - fires: [PostgresDown]
    do: stop -INT "$(head -1 a/postmaster.pid)"
