packages: [rabbitmq-server]
start: |
  cat >env <<END
  export HOME=$PWD RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_CONF_ENV_FILE=$PWD/none
  export RABBITMQ_MNESIA_BASE=$PWD/data RABBITMQ_LOG_BASE=$PWD/log RABBITMQ_PID_FILE=$PWD/pid
  export RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/plugins RABBITMQ_CONFIG_FILE=$PWD/rabbitmq
  export PATH=$(echo /usr/lib/rabbitmq/lib/*/sbin):$PATH
  END
  . ./env
  echo '[rabbitmq_prometheus, rabbitmq_stomp].' >plugins
  printf '%s\n' 'listeners.tcp.1 = 127.0.0.1:5672' 'stomp.listeners.tcp.1 = 127.0.0.1:61613' >rabbitmq.conf
  ulimit -n 400
  run rabbitmq-server
  # STOMP, which a shell can speak: sends messages to a destination.
  cat >send <<'END'
  exec 3<>/dev/tcp/127.0.0.1/61613
  printf 'CONNECT\naccept-version:1.2\nhost:/\nlogin:guest\npasscode:guest\n\n\0' >&3
  for _ in $(seq "$2"); do printf 'SEND\ndestination:%s\n\nhello\0' "$1" >&3; done
  printf 'DISCONNECT\nreceipt:1\n\n\0' >&3
  timeout 5 grep -qa RECEIPT <&3
  END
found: {targets: "${host}:15692"}
monitor: [{}]
client: . ./env
busy: |
  bash send /queue/orders 3
  exec 3<>/dev/tcp/127.0.0.1/61613
  printf 'CONNECT\naccept-version:1.2\nhost:/\nlogin:guest\npasscode:guest\n\n\0SUBSCRIBE\nid:1\ndestination:/queue/orders\n\n\0' >&3
  sleep 1
edits:
  RabbitmqMessagesWait: ["> 1000", "> 100"]
processes: $(cat pid)
faults:
  - fires: [RabbitmqMessagesLost]
    do: bash send /exchange/amq.direct/nobody 20
  - fires: [RabbitmqMessagesWait]
    do: for _ in {1..10}; do bash send /queue/forgotten 100; sleep 1; done &
  - fires: [RabbitmqMemoryHigh]
    do: . ./env; rabbitmqctl set_vm_memory_high_watermark absolute 100MB
    undo: . ./env; rabbitmqctl set_vm_memory_high_watermark 0.4
  - fires: [RabbitmqDiskShort]
    do: . ./env; rabbitmqctl set_disk_free_limit 1000GB
    undo: . ./env; rabbitmqctl set_disk_free_limit 50MB
  - fires: [RabbitmqFilesHigh]
    do: for _ in {1..350}; do sleep 9 >/dev/tcp/127.0.0.1/5672 & done
  - fires: [RabbitmqDown]
    do: stop "$(cat pid)"
