packages: [systemd, dbus-daemon]
start: |
  # One for a user, which says the same on the bus as the one that starts a machine. All that it wants for itself is a
  # tree of control groups.
  echo 'export XDG_RUNTIME_DIR=/run/user/0 DBUS_SESSION_BUS_ADDRESS=unix:path=/run/dbus/system_bus_socket' >env
  . ./env
  units=$HOME/.config/systemd/user
  mkdir -p cg /run/dbus /run/user "$units"
  mkdir -m 700 /run/user/0
  cat >bus.conf <<END
  <busconfig>
    <type>system</type>
    <listen>unix:path=/run/dbus/system_bus_socket</listen>
    <auth>EXTERNAL</auth>
    <policy context="default">
      <allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/>
    </policy>
  </busconfig>
  END
  printf '%s\n' '[Socket]' 'ListenStream=/run/dbus/system_bus_socket' >"$units/dbus.socket"
  service() { printf '%s\n' '[Unit]' StartLimitIntervalSec=0 '[Service]' "${@:2}" >"$units/$1.service"; }
  service dbus Type=notify "ExecStart=/usr/bin/dbus-daemon --config-file=$PWD/bus.conf --address=systemd: --nofork --nopidfile --systemd-activation"
  service web 'ExecStart=/bin/sleep infinity'
  service broken 'ExecStart=/bin/false'
  service restless 'ExecStart=/bin/sleep 0.3' Restart=always RestartSec=100ms
  cat >manager <<'END'
  mount -t cgroup2 none cg
  mkdir -p cg/watchkeep-packs
  echo $$ >cg/watchkeep-packs/cgroup.procs
  exec unshare --cgroup --mount bash -c \
    'umount -R /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup; exec /usr/lib/systemd/systemd --user'
  END
  run bash manager
  until /usr/bin/systemctl --user start dbus web; do sleep 0.2; done
monitor: [{}]
faults:
  - fires: [UnitFailed]
    do: . ./env; /usr/bin/systemctl --user start --no-block broken
  - fires: [UnitRestarts]
    do: . ./env; /usr/bin/systemctl --user start --no-block restless
  # A failed unit only degrades the monitor, which stands for all units. systemd ends with its machine.
  - fires: []
    do: ip link set eth0 down
