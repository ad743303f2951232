# A stand-in, with the names and labels of windows_exporter 0.31. A file named after a fault switches it on.
packages: []
start: |
  cat >exporter.py <<'END'
  import http.server, os, time

  class Exporter(http.server.BaseHTTPRequestHandler):
      idle = 0

      def do_GET(self):
          now, well = time.monotonic(), lambda fault: int(not os.path.exists(fault))
          Exporter.idle += well("cpu")
          text = f"""\
  windows_exporter_build_info{{version="0.31.8"}} 1
  windows_exporter_collector_success{{collector="cpu"}} {well("collector")}
  windows_cpu_time_total{{core="0,0",mode="idle"}} {Exporter.idle}
  windows_memory_available_bytes {4e9 if well("memory") else 1e8}
  windows_memory_physical_total_bytes 8e9
  windows_logical_disk_free_bytes{{volume="C:"}} {6e10 if well("disk") else 1e9}
  windows_logical_disk_size_bytes{{volume="C:"}} 1e11
  windows_logical_disk_free_bytes{{volume="HarddiskVolume1"}} 1e6
  windows_logical_disk_size_bytes{{volume="HarddiskVolume1"}} 5e8
  windows_logical_disk_read_bytes_total{{volume="C:"}} {now}
  windows_logical_disk_write_bytes_total{{volume="C:"}} {now}
  windows_net_bytes_received_total{{nic="Ethernet"}} {now}
  windows_net_bytes_sent_total{{nic="Ethernet"}} {now}
  windows_service_state{{name="W3SVC",state="running"}} {well("service")}
  windows_service_start_mode{{name="W3SVC",start_mode="auto"}} 1
  """
          self.send_response(200)
          self.send_header("Content-Type", "text/plain; version=0.0.4")
          self.end_headers()
          self.wfile.write(text.encode())

  http.server.HTTPServer(("", 9182), Exporter).serve_forever()
  END
  run python3 exporter.py
  echo $! >pid
monitor:
  - {set: {targets: "${host}:9182"}}
faults:
  - fires: [WindowsDiskAlmostFull, WindowsMemoryShort, WindowsCpuBusy, WindowsServiceStopped, WindowsCollectorFailing]
    do: touch disk memory cpu service collector
    undo: rm disk memory cpu service collector
  - fires: [WindowsDown]
    do: stop "$(cat pid)"
