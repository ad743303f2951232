packages: []
start: |
  truncate -s 64M disk
  mkfs.ext4 -q -m 0 disk
  mount -o loop disk /srv
  # The exporter asks the first process what is mounted, which here belongs to the machine that runs the tests.
  for list in mounts mountinfo; do cat "/proc/self/$list" >"$list"; mount --bind "$list" "/proc/1/$list"; done
monitor: [{}]
# Its other disks are those of the machine which runs the tests.
edits:
  HostDiskAlmostFull: ["{fstype", '{mountpoint="/srv", fstype']
  HostDiskFullSoon: ["{fstype", '{mountpoint="/srv", fstype']
  HostInodesShort: ["{fstype", '{mountpoint="/srv", fstype']
  HostDiskFull: ["{fstype", '{mountpoint="/srv", fstype']
faults:
  - fires: [HostDiskAlmostFull, HostDiskFullSoon, HostDiskFull]
    do: head -c 64M /dev/zero >/srv/fill || true
    undo: rm /srv/fill
  - fires: [HostDiskReadOnly]
    do: mount -o remount,ro /srv; for list in mounts mountinfo; do cat "/proc/self/$list" >"$list"; done
    undo: mount -o remount,rw /srv; for list in mounts mountinfo; do cat "/proc/self/$list" >"$list"; done
  - fires: [HostDown]
    do: ip link set eth0 down
promtool:
  HostCpuBusy: the processors are those of the machine which runs the tests
  HostMemoryShort: the memory is that of the machine which runs the tests
  HostOutOfMemory: the memory is that of the machine which runs the tests
  MemoryLimitReached: the kernel is that of the machine which runs the tests
  HostInodesShort: the system test `hosts::growth` has the real fault
  HostRaidDegraded: the kernel is that of the machine which runs the tests
