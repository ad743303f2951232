packages: [snmpd]
start: |
  ip link add port1 type veth peer name far1
  ip link set port1 up
  ip link set far1 up
  printf '%s\n' 'agentaddress udp:161' 'rocommunity canary-7' >snmpd.conf
  export SNMP_PERSISTENT_DIR=$PWD MIBS=
  run snmpd -f -Lo -C -c snmpd.conf -p pid
secrets: {community: canary-7}
monitor:
  - {set: {devices: "${host}"}}
faults:
  - fires: [PortWentDown]
    do: ip link set far1 down
  # It says of its loopback that it makes 10 Mbit/s. Nobody listens there, so every second write is in vain.
  - fires: [PortFull]
    do: |
      timeout 20 bash -c 'exec 3>/dev/udp/127.0.0.1/9
        while :; do for _ in {1..100}; do printf %8000s x >&3; done; sleep 0.05; done' 2>/dev/null &
  # A tunnel to a place that no route leads to.
  - fires: [PortErrors]
    do: |
      ip link add tunnel type vxlan id 9 remote 10.0.9.9 dstport 4789
      ip address add 10.0.8.1/30 dev tunnel
      ip link set tunnel up
      ip neighbour add 10.0.8.2 lladdr 02:00:00:00:00:02 dev tunnel
      timeout 60 bash -c 'exec 3>/dev/udp/10.0.8.2/9
        while :; do for _ in {1..50}; do echo x >&3; done; sleep 0.5; done' 2>/dev/null &
  - fires: [DeviceDown]
    do: stop "$(cat pid)"
