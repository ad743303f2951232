packages: [mariadb-server-core, mariadb-client-core]
start: |
  for n in 1 2; do
    mariadb-install-db --no-defaults --datadir="$PWD/$n" --user=root --auth-root-authentication-method=normal --skip-test-db
    run mariadbd --no-defaults --datadir="$PWD/$n" --user=root --server-id=$n --port=$((3305 + n)) \
      --bind-address=127.0.0.1 --socket="$PWD/$n.sock" --pid-file="$PWD/$n.pid" --innodb-buffer-pool-size=16M \
      --max-connections=12 --log-bin="$PWD/$n/log" --log-basename=db
  done
  for n in 1 2; do
    until mariadb --no-defaults -uroot -S $n.sock -e "
      SET sql_log_bin = 0;
      CREATE USER 'exporter'@'localhost' IDENTIFIED BY 'canary-7' WITH MAX_USER_CONNECTIONS 3;
      GRANT PROCESS, REPLICATION CLIENT, SLAVE MONITOR ON *.* TO 'exporter'@'localhost'"; do sleep 0.2; done
  done
  mariadb --no-defaults -uroot -S 1.sock -e "SET sql_log_bin = 0; CREATE USER copy@'%' IDENTIFIED BY 'copy'; GRANT REPLICATION SLAVE ON *.* TO copy@'%'"
  mariadb --no-defaults -uroot -S 2.sock -e "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'copy', MASTER_PASSWORD = 'copy'; START SLAVE"
  mariadb --no-defaults -uroot -S 1.sock -e "CREATE DATABASE shop; CREATE TABLE shop.t (n INT)"
found: {address: "127.0.0.1:3306"}
secrets: {password: canary-7}
monitor:
  - {}
  - {name: copy, set: {address: "127.0.0.1:3307"}}
busy: mariadb --no-defaults -uroot -S 1.sock -e "SELECT * FROM shop.t; INSERT INTO shop.t VALUES (1)"
edits:
  MysqlReplicationLag: ["> 300", "> 3"]
processes: $(cat 1.pid)
faults:
  - fires: [MysqlConnectionsHigh]
    do: for _ in {1..10}; do mariadb --no-defaults -uroot -S 1.sock -e "SELECT sleep(8)" & done
  - fires: [MysqlSlowQueries]
    do: |
      mariadb --no-defaults -uroot -S 1.sock -e "SET GLOBAL slow_query_log = 1, GLOBAL long_query_time = 0"
      for _ in {1..100}; do echo "SELECT 1;"; done | mariadb --no-defaults -uroot -S 1.sock
  - fires: [MysqlReplicationLag]
    do: |
      mariadb --no-defaults -uroot -S 2.sock -e "FLUSH TABLES WITH READ LOCK; SELECT sleep(15)" &
      sleep 0.5
      mariadb --no-defaults -uroot -S 1.sock -e "INSERT INTO shop.t VALUES (2)"
  - fires: [MysqlReplicationStopped]
    do: mariadb --no-defaults -uroot -S 2.sock -e "STOP SLAVE"
  - fires: [MysqlDown]
    do: stop "$(cat 1.pid)"
