packages: [snmpd]
start: |
  ip link add port1 type veth peer name far1
  ip link set port1 up
  ip link set far1 up
  # device.sh PASSWORD [OID=VALUE...]: starts it anew, with these values below 1.3.6.1.4.1.
  cat >device.sh <<'END'
  [ ! -f pid ] || stop "$(cat pid)"
  {
    echo "createUser monitor SHA-256 $1 AES snmp-canary-2"
    echo 'rouser monitor priv'
    echo 'override 1.3.6.1.2.1.47.1.1.1.1.7.9 octet_str "MPU Board 0"'
    # A part without a sensor.
    echo 'override 1.3.6.1.4.1.25506.2.6.1.1.1.1.12.1 integer 65535'
    for pair in "${@:2}"; do echo "override 1.3.6.1.4.1.${pair%=*} integer ${pair#*=}"; done
  } >snmpd.conf
  SNMP_PERSISTENT_DIR=$(mktemp -d -p "$PWD") MIBS= run snmpd -f -Lo -C -c snmpd.conf udp:161
  echo $! >pid
  END
  . ./device.sh snmp-canary-1
  echo 'rocommunity canary-7' >earlier.conf
  # Not this folder: it saves its state as snmpd.conf.
  SNMP_PERSISTENT_DIR=$PWD/earlier MIBS= run snmpd -f -Lo -C -c earlier.conf udp:127.0.0.1:1161
# As version 0.2 of the pack declared a device. It has to be up, too.
node: |
  watchkeep apply -f - <<END
  {kind: secret, name: snmp-copy, spec: {project: snmp}}
  ---
  kind: exporter
  name: snmp-copy
  spec:
    program: snmp_exporter
    hosts: [snmp]
    project: snmp
    parameters: {config.file: snmp.yml}
    secrets: [{secret: snmp-copy, parameter: config.file}]
    asks: {path: /snmp, targets: ["127.0.0.1:1161"], params: {module: if_mib, auth: site}}
  END
  echo '{"auths": {"site": {"community": "canary-7", "version": 2}}}' >auths.yml
  watchkeep secret set snmp-copy --file auths.yml
secrets: {password: snmp-canary-1, priv_password: snmp-canary-2}
monitor:
  - {set: {devices: "${host}", user: monitor, auth_protocol: SHA256}}
faults:
  # It says of its loopback that it makes 10 Mbit/s. Nobody listens there, so every second write is in vain.
  - fires: [PortFull]
    do: |
      timeout 20 bash -c 'exec 3>/dev/udp/127.0.0.1/9
        while :; do for _ in {1..100}; do printf %8000s x >&3; done; sleep 0.05; done' 2>/dev/null &
  # Not the first: the port must have been scraped while it was up.
  - fires: [PortWentDown]
    do: ip link set far1 down
  # A tunnel to a place that no route leads to.
  - fires: [PortErrors]
    do: |
      ip link add tunnel type vxlan id 9 remote 10.0.9.9 dstport 4789
      ip address add 10.0.8.1/30 dev tunnel
      ip link set tunnel up
      ip neighbour add 10.0.8.2 lladdr 02:00:00:00:00:02 dev tunnel
      timeout 60 bash -c 'exec 3>/dev/udp/10.0.8.2/9
        while :; do for _ in {1..50}; do echo x >&3; done; sleep 0.5; done' 2>/dev/null &
  # Huawei, H3C, older H3C, Cisco, Ruijie.
  - fires: &health [DeviceCpuBusy, DeviceMemoryShort, DeviceHot]
    do: . ./device.sh snmp-canary-1 2011.5.25.31.1.1.1.1.{5.9=97,7.9=95,11.9=85}
    undo: &well . ./device.sh snmp-canary-1 2011.5.25.31.1.1.1.1.{5.9=21,7.9=40,11.9=45}
  - fires: *health
    do: . ./device.sh snmp-canary-1 25506.2.6.1.1.1.1.{6.9=97,8.9=95,12.9=85}
    undo: *well
  - fires: *health
    do: . ./device.sh snmp-canary-1 2011.10.2.6.1.1.1.1.{6.9=97,8.9=95,12.9=85} 25506.2.6.1.1.1.1.{6,8,12}.9=20
    undo: *well
  - fires: *health
    do: . ./device.sh snmp-canary-1 9.9.109.1.1.1.1.{2.1=9,7.1=100} 9.9.48.1.1.1.{5.1=950,6.1=50} 9.9.13.1.3.1.3.1=101
    undo: *well
  - fires: *health
    do: . ./device.sh snmp-canary-1 4881.1.1.10.2.{36.1.1.2.0=97,35.1.1.1.3.1=95,1.1.16.0=40,1.1.23.1.3.1=85}
    undo: *well
  - fires: [DeviceDown]
    reason: The device refuses the login
    do: . ./device.sh another-password
    undo: |
      . ./device.sh snmp-canary-1
      logs=$(grep -rl --include='*.log' 'not authentic' /var/lib/watchkeep-agent) || exit
      ! cat $logs /run/agent.log /proc/[0-9]*/cmdline 2>/dev/null | grep -a 'snmp-canary-[12]'
  - fires: [DeviceDown]
    reason: or the community or encryption password is wrong
    do: stop "$(cat pid)"
    undo: rm pid; . ./device.sh snmp-canary-1
