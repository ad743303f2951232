packages: [redis-server, redis-tools]
start: |
  mkdir a b
  run redis-server --port 6379 --bind 127.0.0.1 --dir "$PWD/a" --maxmemory 20mb --maxclients 20 --pidfile "$PWD/pid"
  run redis-server --port 6380 --bind 127.0.0.1 --dir "$PWD/b" --replicaof 127.0.0.1 6379
found: {address: "redis://127.0.0.1:6379"}
monitor:
  - {}
  - {name: copy, set: {address: "redis://127.0.0.1:6380"}}
busy: |
  redis-cli set visits 1; redis-cli get visits; redis-cli get nothing
processes: $(cat pid)
faults:
  - fires: [RedisSaveFailed]
    # Something is in the way.
    do: rm -f a/dump.rdb; mkdir a/dump.rdb; redis-cli bgsave
    undo: rmdir a/dump.rdb; redis-cli bgsave
  - fires: [RedisRejectsClients]
    do: for _ in {1..40}; do sleep 3 >/dev/tcp/127.0.0.1/6379 & done
  - fires: [RedisMemoryFull]
    do: |
      value=$(head -c 10000 /dev/zero | tr '\0' x)
      for n in {1..2500}; do echo "set filler$n $value"; done | redis-cli
    undo: redis-cli flushall
  - fires: [RedisDown, RedisReplicationStopped]
    do: redis-cli shutdown nosave
