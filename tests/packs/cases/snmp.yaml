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
    for pair in "${@:2}"; do
      case ${pair#*=} in
        [A-Za-z]*) echo "override 1.3.6.1.4.1.${pair%=*} octet_str \"${pair#*=}\"" ;;
        *) echo "override 1.3.6.1.4.1.${pair%=*} integer ${pair#*=}" ;;
      esac
    done
  } >snmpd.conf
  SNMP_PERSISTENT_DIR=$(mktemp -d -p "$PWD") MIBS= run snmpd -f -Lo -C -c snmpd.conf udp:127.0.0.1:2161
  echo $! >pid
  END
  # cisco.sh USED FREE TENTHS: a newer Cisco. An alert would never resolve if one of the other rows were misread.
  cat >cisco.sh <<'END'
  rows=(
    9.9.221.1.1.1.1.{3.9.1=Processor,18.9.1=$1,20.9.1=$2}
    9.9.91.1.1.1.1.{1.9=8,2.9=9,3.9=1,4.9=$3,5.9=1}
    # A pool that is always full, and the older MIB, whose 32 bits have wrapped.
    9.9.221.1.1.1.1.{3.9.2=reserved,18.9.2=128,20.9.2=0} 9.9.48.1.1.1.{5.1=990,6.1=10}
    # 45 °C in thousandths, a broken sensor, and 110 volts.
    9.9.91.1.1.1.1.{1.10=8,2.10=8,3.10=0,4.10=45000,5.10=1}
    9.9.91.1.1.1.1.{1.11=8,2.11=9,3.11=0,4.11=127,5.11=3}
    9.9.91.1.1.1.1.{1.12=3,2.12=9,3.12=0,4.12=110,5.12=1}
  )
  . ./device.sh snmp-canary-1 "${rows[@]}"
  END
  # Passes each request on after the seconds in the file `delay`; with `inf`, never.
  cat >relay.py <<'END'
  import socket, threading, time
  front = socket.socket(type=socket.SOCK_DGRAM)
  front.bind(("", 161))
  def relay(request, client):
      delay = float(open("delay").read() or 0)
      if delay == float("inf"):
          return
      time.sleep(delay)
      with socket.socket(type=socket.SOCK_DGRAM) as back:
          back.settimeout(2)
          back.sendto(request, ("127.0.0.1", 2161))
          try:
              front.sendto(back.recv(65535), client)
          except TimeoutError:
              pass
  while True:
      threading.Thread(target=relay, args=front.recvfrom(65535)).start()
  END
  echo 0 >delay
  run python3 relay.py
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
slow: {busy: echo 0.5 >delay, too_slow: echo 3 >delay, silent: echo inf >delay, undo: echo 0 >delay}
faults:
  # It says of its loopback that it makes 10 Mbit/s. Nobody listens there, so every second write is in vain.
  - fires: [PortFull]
    do: |
      timeout 20 bash -c 'exec 3>/dev/udp/127.0.0.1/9
        while :; do for _ in {1..100}; do printf %8000s x >&3; done; sleep 0.05; done' 2>/dev/null &
  # Not the first: the port must have been scraped while it was up.
  - fires: [PortWentDown]
    do: ip link set far1 down
    despite: |
      echo "override 1.3.6.1.2.1.31.1.1.1.18.$(ip -o link show port1 | cut -d: -f1) octet_str \"ticket 7\"" >>snmpd.conf
      stop "$(cat pid)"
      SNMP_PERSISTENT_DIR=$(mktemp -d -p "$PWD") MIBS= run snmpd -f -Lo -C -c snmpd.conf udp:127.0.0.1:2161
      echo $! >pid
    undo: ip link set far1 up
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
  # Newer Cisco: 95 % and 85 °C, then 40 % and 15 °C, which is 150 in tenths.
  - fires: [DeviceMemoryShort, DeviceHot]
    do: . ./cisco.sh 950 50 850
    undo: . ./cisco.sh 400 600 150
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
