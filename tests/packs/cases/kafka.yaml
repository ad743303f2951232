# Real brokers, read by the stand-in in tests/packs/kafka.
packages: [kcat]
start: |
  cat >env <<'END'
  java=(java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$SERVER/jars/*")
  kcat="kcat -b 127.0.0.1:9092"
  start() { run "${java[@]}" kafka.Kafka "$1.properties"; echo $! >"$1.pid"; }
  consume() { run $kcat -G billing -X auto.commit.interval.ms=500 -X auto.offset.reset=earliest -q -f '' orders; echo $! >consumer; }
  END
  . ./env
  printf '%s\n' process.roles=broker,controller listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093 >1.properties
  printf '%s\n' process.roles=broker listeners=PLAINTEXT://127.0.0.1:9094 >2.properties
  for id in 1 2; do
    cat >>$id.properties <<END
  node.id=$id
  log.dirs=$PWD/$id
  controller.quorum.voters=1@127.0.0.1:9093
  controller.listener.names=CONTROLLER
  offsets.topic.num.partitions=1
  offsets.topic.replication.factor=2
  log.cleaner.enable=false
  END
    "${java[@]}" kafka.tools.StorageTool format --cluster-id d2F0Y2hrZWVwLXBhY2tzIQ --config $id.properties
    start $id
  done
  until $kcat -L | grep '2 brokers'; do sleep 0.5; done
  for topic in orders=1:2 drafts=2; do
    "${java[@]}" org.apache.kafka.tools.TopicCommand --bootstrap-server 127.0.0.1:9092 --create \
      --topic "${topic%=*}" --replica-assignment "${topic#*=}"
  done
  consume
found: {address: "127.0.0.1:9092"}
monitor: [{}]
busy: . ./env; seq 50 | $kcat -P -t orders
processes: $(cat 1.pid 2.pid)
faults:
  - fires: [KafkaConsumerLag]
    # A group has a lag once it has committed an offset.
    do: |
      . ./env
      until "${java[@]}" org.apache.kafka.tools.consumer.group.ConsumerGroupCommand --bootstrap-server 127.0.0.1:9092 \
        --describe --group billing | grep -E 'orders +0 +[0-9]'; do :; done
      stop "$(cat consumer)"
    undo: . ./env; consume
  - fires: [KafkaUnderReplicated, KafkaPartitionsOffline]
    do: stop "$(cat 2.pid)"
    undo: . ./env; start 2
  - fires: [KafkaDown]
    do: stop "$(cat 2.pid)"; stop "$(cat 1.pid)"
    undo: . ./env; start 1; start 2
