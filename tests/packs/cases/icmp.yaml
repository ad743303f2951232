packages: [iputils-ping, mtr-tiny]
start: |
  # Answers in place of the kernel, and late.
  cat >late.py <<END
  import socket, time
  echo = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
  while True:
      packet, (asker, _) = echo.recvfrom(65535)
      asked = packet[(packet[0] & 15) * 4:]
      if asked[0] != 8:
          continue
      time.sleep(0.5)
      # An answer has another type, and so another sum.
      total = int.from_bytes(asked[2:4], "big") + 0x800
      total = (total & 0xffff) + (total >> 16)
      echo.sendto(bytes(2) + total.to_bytes(2, "big") + asked[4:], (asker, 0))
  END
monitor:
  - {set: {targets: "${host}"}}
faults:
  - fires: [PingSlow]
    do: |
      run /usr/bin/python3 late.py
      echo $! >pid
      echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all
    undo: |
      echo 0 >/proc/sys/net/ipv4/icmp_echo_ignore_all
      kill "$(cat pid)"
  - fires: [PingLoss]
    do: ip link set eth0 down; sleep 5; ip link set eth0 up
  - fires: [PingFails]
    do: ip link set eth0 down
