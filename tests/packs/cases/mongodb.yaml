packages: [openssl]
start: |
  mkdir 27017 27018
  (umask 077; openssl rand -base64 32 >key)
  cat >env <<'END'
  start() {
    run "$SERVER/bin/mongod" --port "$1" --dbpath "$1" --pidfilepath "$PWD/$1.pid" --logpath "$1.log" --logappend \
      --replSet shop --keyFile key --wiredTigerCacheSizeGB 0.25 --oplogSize 50 --maxConns 100 --nounixsocket
  }
  # mongo PORT PYTHON [LOGIN]
  mongo() {
    "$SERVER/bin/python" -c "import pymongo, time
  client = pymongo.MongoClient('mongodb://${3-root:root@}127.0.0.1:$1/?directConnection=true&w=1')
  command = client.admin.command
  $2"
  }
  END
  . ./env
  start 27017
  start 27018
  mongo 27018 'command("ping")' ''
  # The second has no vote: the first stays primary without it.
  mongo 27017 '
  members = [{"_id": 0, "host": "127.0.0.1:27017"}, {"_id": 1, "host": "127.0.0.1:27018", "priority": 0, "votes": 0}]
  command("replSetInitiate", {"_id": "shop", "members": members})
  while not command("hello")["isWritablePrimary"]: time.sleep(0.2)
  command("createUser", "root", pwd="root", roles=["root"])' ''
  mongo 27017 'command("createUser", "exporter", pwd="canary@7/%", roles=["clusterMonitor", {"role": "read", "db": "local"}], writeConcern={"w": 2})'
found: {address: "mongodb://127.0.0.1:27017"}
secrets: {password: canary@7/%}
monitor:
  - {}
  - {name: copy, set: {address: "mongodb://127.0.0.1:27018"}}
busy: |
  . ./env
  mongo 27017 'while client.shop.orders.insert_one({}) and client.shop.orders.find_one(): time.sleep(0.3)'
edits:
  MongodbReplicationLag: ["> 60", "> 8"]
processes: $(cat 27017.pid)
faults:
  - fires: [MongodbNotRead]
    do: . ./env; mongo 27017 'command("revokeRolesFromUser", "exporter", roles=["clusterMonitor"])'
    undo: . ./env; mongo 27017 'command("grantRolesToUser", "exporter", roles=["clusterMonitor"])'
  - fires: [MongodbConnectionsHigh]
    do: |
      . ./env
      n=$(mongo 27017 'print(command("serverStatus")["connections"]["available"] - 10)')
      run bash -c "for _ in {1..$n}; do exec {fd}<>/dev/tcp/127.0.0.1/27017; done; exec sleep infinity"
      echo $! >clients
    undo: stop "$(cat clients)"
  - fires: [MongodbReplicationLag]
    do: . ./env; mongo 27018 'command("fsync", lock=True)'
    undo: . ./env; mongo 27018 'command("fsyncUnlock")'
  - fires: [MongodbMemberLost]
    do: stop -KILL "$(cat 27018.pid)"
    undo: . ./env; start 27018
  - fires: [MongodbDown, MongodbNoPrimary]
    do: stop -KILL "$(cat 27017.pid)"
    undo: . ./env; start 27017
