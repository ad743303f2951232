# Metrics: windows_exporter 0.31, with its default collectors.
name: windows
title: {en: Windows machines, zh: Windows 主机}
monitor: {type: machine, alert: WindowsDown}
about:
  en: Whether they are up, and their disks, memory, CPU and services, from windows_exporter. Untested on real Windows.
  zh: 通过 windows_exporter 监控主机是否有响应，以及磁盘、内存、CPU 和服务。未在真实的 Windows 上测试。

fields:
  - name: targets
    type: list
    title: {en: Addresses of windows_exporter, zh: windows_exporter 的地址}
    help: {en: "Such as 10.0.2.5:9182", zh: "例如 10.0.2.5:9182"}
  - name: project
    type: project
    title: {en: Project, zh: 项目}
  - name: machine
    title: {en: Name of the machine, zh: 主机名}
    help: {en: Only with a single address. Lists and messages then show this name., zh: 仅在只有一个地址时填写，列表和消息会显示这个名称。}
    optional: true

own:
  - kind: target
    name: "${name}"
    spec: {job: windows, project: "${project}", targets: "${targets}", labels: {host: "${machine}"}}

shared:
  - kind: scrape-job
    name: windows
    spec: {}
  - kind: rule-group
    name: windows
    spec:
      title: {en: Windows machines, zh: Windows 主机}
      rules:
        - alert: WindowsDown
          # The exporter starts about two minutes after Windows.
          expr: up{job="windows"} == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary:
              en: "Windows machine {{ $labels.instance }} is down"
              zh: 'Windows 主机 {{ $labels.instance }} 没有响应'
        - alert: WindowsDiskAlmostFull
          # Volumes without a letter are for booting and recovery, and full by nature.
          expr: windows_logical_disk_free_bytes{volume!~"HarddiskVolume.*"} / windows_logical_disk_size_bytes * 100 < 10
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}: {{ $value | printf "%.1f" }}% free on {{ $labels.volume }}'
              zh: '{{ $labels.instance }} 的 {{ $labels.volume }} 仅剩 {{ $value | printf "%.1f" }}%'
        - alert: WindowsMemoryShort
          expr: windows_memory_available_bytes / windows_memory_physical_total_bytes * 100 < 10
          for: 10m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}: {{ $value | printf "%.1f" }}% of memory available'
              zh: '{{ $labels.instance }} 的可用内存仅剩 {{ $value | printf "%.1f" }}%'
        - alert: WindowsCpuBusy
          expr: (1 - avg without (core, mode) (rate(windows_cpu_time_total{mode="idle"}[5m]))) * 100 > 95
          for: 30m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }}: CPU at {{ $value | printf "%.0f" }}%'
              zh: '{{ $labels.instance }} 的 CPU 使用率为 {{ $value | printf "%.0f" }}%'
        - alert: WindowsServiceStopped
          # Many automatic services stop by design, so those that matter are named.
          expr: >-
            windows_service_state{state="running",name=~"(?i)MSSQLSERVER|MSSQL[$].+|W3SVC|NTDS|DNS|DHCPServer|vmms|MSExchangeIS"} == 0
            and ignoring (state, start_mode) windows_service_start_mode{start_mode="auto"} == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary:
              en: 'Service {{ $labels.name }} on {{ $labels.instance }} is not running'
              zh: '{{ $labels.instance }} 上的服务 {{ $labels.name }} 没有在运行'
        - alert: WindowsCollectorFailing
          # The exporter is up all the same, and the rules above see nothing.
          expr: windows_exporter_collector_success == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary:
              en: '{{ $labels.instance }} cannot measure {{ $labels.collector }}; lodctr /R repairs broken performance counters'
              zh: '{{ $labels.instance }} 无法采集 {{ $labels.collector }}；性能计数器损坏时可用 lodctr /R 修复'
  - kind: inhibition
    name: windows-down
    spec:
      title: {en: No warnings about a Windows machine that is down, zh: Windows 主机失联时不再通知它的警告}
      source_matchers: ['alertname="WindowsDown"']
      target_matchers: ['severity=~"warning|info"']
      equal: [instance]
  - kind: dashboard
    name: windows
    spec:
      title: {en: Windows machines, zh: Windows 主机}
      description: {en: "CPU, memory, disks and network of Windows machines.", zh: Windows 主机的 CPU、内存、磁盘和网络。}
      tags: [windows_exporter]
      schemaVersion: 39
      refresh: 1m
      time: {from: now-6h, to: now}
      templating:
        list:
          - {type: query, name: project, label: {en: Project, zh: 项目}, query: 'label_values(windows_exporter_build_info, project)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
          - {type: query, name: instance, label: {en: Machine, zh: 主机}, query: 'label_values(windows_exporter_build_info{project=~"$project"}, instance)',
             refresh: 2, sort: 1, multi: true, includeAll: true, allValue: '.*', current: {text: {en: All, zh: 全部}, value: $__all}}
      panels:
        - id: 1
          type: timeseries
          title: {en: CPU, zh: CPU 使用率}
          gridPos: {x: 0, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, 1 - avg by (instance) (rate(windows_cpu_time_total{mode="idle",project=~"$project",instance=~"$instance"}[$__rate_interval])))'}
        - id: 2
          type: timeseries
          title: {en: Memory, zh: 内存使用率}
          gridPos: {x: 12, "y": 0, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, 1 - windows_memory_available_bytes{project=~"$project",instance=~"$instance"} / windows_memory_physical_total_bytes)'}
        - id: 3
          type: timeseries
          title: {en: Disk space used, zh: 磁盘使用率}
          gridPos: {x: 0, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: percentunit, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{volume}}', expr: 'topk(10, 1 - windows_logical_disk_free_bytes{volume!~"HarddiskVolume.*",project=~"$project",instance=~"$instance"} / windows_logical_disk_size_bytes)'}
        - id: 4
          type: timeseries
          title: {en: Disk reads and writes, zh: 磁盘读写}
          gridPos: {x: 12, "y": 8, w: 12, h: 8}
          fieldConfig: {defaults: {unit: Bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}} {{volume}}', expr: 'topk(10, rate(windows_logical_disk_read_bytes_total{project=~"$project",instance=~"$instance"}[$__rate_interval]) + rate(windows_logical_disk_write_bytes_total{project=~"$project",instance=~"$instance"}[$__rate_interval]))'}
        - id: 5
          type: timeseries
          title: {en: Network (received), zh: 网络接收}
          gridPos: {x: 0, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, sum by (instance) (rate(windows_net_bytes_received_total{project=~"$project",instance=~"$instance"}[$__rate_interval])) * 8)'}
        - id: 6
          type: timeseries
          title: {en: Network (sent), zh: 网络发送}
          gridPos: {x: 12, "y": 16, w: 12, h: 8}
          fieldConfig: {defaults: {unit: bps, min: 0}, overrides: []}
          targets:
            - {refId: A, legendFormat: '{{instance}}', expr: 'topk(10, sum by (instance) (rate(windows_net_bytes_sent_total{project=~"$project",instance=~"$instance"}[$__rate_interval])) * 8)'}

checks:
  WindowsDown: {text: {en: Machine is down, zh: 主机失联}}
  WindowsDiskAlmostFull: {text: {en: "Disk more than {} full", zh: "磁盘使用率超过 {}"}, unit: percent, inverted: true, part: volume}
  WindowsMemoryShort: {text: {en: "Memory more than {} used", zh: "内存使用率超过 {}"}, unit: percent, inverted: true}
  WindowsCpuBusy: {text: {en: "CPU above {}", zh: "CPU 使用率超过 {}"}, unit: percent}
  WindowsServiceStopped: {text: {en: An important service is not running, zh: 重要服务没有在运行}, part: name}
  WindowsCollectorFailing: {text: {en: A collector fails, zh: 有采集项失败}, part: collector}

first_steps:
  WindowsDown:
    text:
      en: "See whether the machine runs. If it does, check the service windows_exporter and the firewall."
      zh: "先确认主机是否在运行。如果在运行，请检查 windows_exporter 服务和防火墙。"
    command: "Test-NetConnection ${host} -Port ${port}"
  WindowsDiskAlmostFull:
    text:
      en: "Find the largest files, and remove or move what is no longer needed."
      zh: "找出最大的文件，删除或转移不再需要的内容。"
    command: "Get-ChildItem ${volume}\\ -File -Recurse -ErrorAction Ignore | Sort-Object Length | Select-Object -Last 10 Length, FullName"
  WindowsMemoryShort:
    text:
      en: "See which processes have the most memory, and whether that is usual for them."
      zh: "查看哪些进程占用内存最多，以及这是否正常。"
    command: "Get-Process | Sort-Object WorkingSet64 | Select-Object -Last 10"
  WindowsCpuBusy:
    text:
      en: "See which processes have used the most CPU time, and which of them keep adding to it."
      zh: "查看哪些进程占用的 CPU 时间最多，以及哪些还在持续增加。"
    command: "Get-Process | Sort-Object CPU | Select-Object -Last 10"
  WindowsServiceStopped:
    text:
      en: "Read its exit code, and the System event log at that time, before you start it again."
      zh: "重新启动前，先查看它的退出码和当时的系统事件日志。"
    command: "sc.exe query ${name}"
  WindowsCollectorFailing:
    text:
      en: "Read the exporter's errors in the Application event log."
      zh: "在应用程序事件日志中查看 exporter 的报错。"
    command: "Get-WinEvent -ProviderName windows_exporter -MaxEvents 10"

tests:
  - name: nothing fires where all is well
    interval: 1m
    input_series:
      # A restart.
      - {series: 'up{job="windows",instance="a:9182"}', values: "1x55 0x3 1x10"}
      - {series: 'windows_logical_disk_free_bytes{instance="a:9182",volume="C:"}', values: "400x70"}
      - {series: 'windows_logical_disk_size_bytes{instance="a:9182",volume="C:"}', values: "1000x70"}
      - {series: 'windows_logical_disk_free_bytes{instance="a:9182",volume="HarddiskVolume1"}', values: "1x70"}
      - {series: 'windows_logical_disk_size_bytes{instance="a:9182",volume="HarddiskVolume1"}', values: "100x70"}
      - {series: 'windows_memory_available_bytes{instance="a:9182"}', values: "500x70"}
      - {series: 'windows_memory_physical_total_bytes{instance="a:9182"}', values: "1000x70"}
      - {series: 'windows_cpu_time_total{instance="a:9182",core="0,0",mode="idle"}', values: "0+30x70"}
      - {series: 'windows_service_state{instance="a:9182",name="sppsvc",state="running"}', values: "0x70"}
      - {series: 'windows_service_start_mode{instance="a:9182",name="sppsvc",start_mode="auto"}', values: "1x70"}
      - {series: 'windows_service_state{instance="a:9182",name="W3SVC",state="running"}', values: "0x70"}
      - {series: 'windows_service_start_mode{instance="a:9182",name="W3SVC",start_mode="auto"}', values: "0x70"}
      - {series: 'windows_exporter_collector_success{instance="a:9182",collector="cpu"}', values: "1x70"}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 65m, exp_samples: []}
  - name: each rule fires
    interval: 1m
    input_series:
      - {series: 'up{job="windows",instance="a:9182"}', values: "0x70"}
      - {series: 'windows_logical_disk_free_bytes{instance="b:9182",volume="C:"}', values: "40x70"}
      - {series: 'windows_logical_disk_size_bytes{instance="b:9182",volume="C:"}', values: "1000x70"}
      - {series: 'windows_memory_available_bytes{instance="b:9182"}', values: "50x70"}
      - {series: 'windows_memory_physical_total_bytes{instance="b:9182"}', values: "1000x70"}
      - {series: 'windows_cpu_time_total{instance="b:9182",core="0,0",mode="idle"}', values: "7x70"}
      - {series: 'windows_service_state{instance="b:9182",name="MSSQL$SHOP",state="running"}', values: "0x70"}
      - {series: 'windows_service_start_mode{instance="b:9182",name="MSSQL$SHOP",start_mode="auto"}', values: "1x70"}
      - {series: 'windows_exporter_collector_success{instance="b:9182",collector="net"}', values: "0x70"}
    alert_rule_test:
      - eval_time: 1h
        alertname: WindowsDown
        exp_alerts:
          - exp_labels: {severity: critical, job: windows, instance: "a:9182"}
            exp_annotations: {summary: "Windows machine a:9182 is down"}
      - eval_time: 1h
        alertname: WindowsDiskAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9182", volume: "C:"}
            exp_annotations: {summary: "b:9182: 4.0% free on C:"}
      - eval_time: 1h
        alertname: WindowsMemoryShort
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9182"}
            exp_annotations: {summary: "b:9182: 5.0% of memory available"}
      - eval_time: 1h
        alertname: WindowsCpuBusy
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9182"}
            exp_annotations: {summary: "b:9182: CPU at 100%"}
      - eval_time: 1h
        alertname: WindowsServiceStopped
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9182", name: MSSQL$SHOP, state: running}
            exp_annotations: {summary: "Service MSSQL$SHOP on b:9182 is not running"}
      - eval_time: 1h
        alertname: WindowsCollectorFailing
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9182", collector: net}
            exp_annotations: {summary: "b:9182 cannot measure net; lodctr /R repairs broken performance counters"}

manual:
  en: |
    # Windows machines

    The nodes scrape windows_exporter on port 9182, on Windows Server 2016 or later. **This is untested on real
    Windows.** The line below was tested with PowerShell 7 on Linux and a stand-in for `msiexec`; alerts and graphs with
    a stand-in that has the metrics of windows_exporter 0.31.

    An admin makes a token, and gets the line here or under *Add monitor*, *Windows machines*:

    ```
    watchkeep token new --name windows --role operator
    watchkeep monitor windows
    ```

    Run the line in PowerShell as administrator. It asks for the token, or takes `$env:WATCHKEEP_TOKEN`. It knows the node by
    its certificate, downloads the installer from it, checks the sum, opens the firewall for the nodes alone, and adds
    the machine to the token's project, or to `default` if there is none yet. Revoke the token afterwards: the machines
    do not keep it. If the project exists, a token with `--scope 'project="shop"'` is enough.

    Run a new line when nodes have been added, for other collectors, or for a newer exporter. Each run replaces the
    options of the exporter's service, also those of an installation by hand, so repeat `-Collectors`. Append to the line:

    | option | when |
    | --- | --- |
    | `-Project shop` | the token has several projects |
    | `-Address 10.0.2.5`, `-Name files-1` | the nodes reach the machine at another address, or its name is taken |
    | `-Collectors iis,mssql` | for more metrics than the default ones |

    A machine that has the exporter already needs only the form:

    ```
    watchkeep monitor windows 10.0.2.5:9182 --project shop
    ```

    A machine is up while its exporter responds; `WindowsDown` waits five minutes, since the exporter starts late after a
    restart. `WindowsServiceStopped` watches SQL Server, IIS, Active Directory, DNS, DHCP, Hyper-V and Exchange where they
    start automatically. Add other services to that rule under *Rules*.

    The installer is part of bundles from upstream. A cluster that runs `--online` downloads it when it starts, and
    `watchkeep status` shows the progress. If that fails, the node's log says why. For any other cluster:

    ```
    watchkeep bundle build --from upstream --only windows_exporter --key release.key --out windows.wkb
    watchkeep bundle import windows.wkb
    ```

    | if it does not work | what to do |
    | --- | --- |
    | the line fails with an error about TLS or trust | the node has a new certificate: get the line again |
    | `msiexec failed` | the message has the reason from the installer's log, and the log's path; 1618 means that another installation is running |
    | the machine is down | the nodes must reach its port 9182; a group policy may override local firewall rules |
    | CPU or disks are missing | its performance counters are broken: run `lodctr /R` as administrator |
  zh: |
    # Windows 主机

    节点从 9182 端口采集 windows_exporter，要求 Windows Server 2016 或更新的版本。**此功能未在真实的 Windows 上测试。** 下面的命令是在 Linux 上用 PowerShell 7 和模拟的 `msiexec` 测试的；告警和图表是用具有 windows_exporter 0.31 指标的模拟程序测试的。

    由管理员生成令牌，并用下面的命令或在 *添加监控项* 的 *Windows 主机* 中获取安装命令：

    ```
    watchkeep token new --name windows --role operator
    watchkeep monitor windows
    ```

    以管理员身份在 PowerShell 中运行这一行命令。它会询问令牌，或读取 `$env:WATCHKEEP_TOKEN`。它通过证书确认节点的身份，从节点下载安装包并核对校验和，只对节点开放防火墙，然后把机器添加到令牌所属的项目；还没有项目时添加到 `default`。机器不会保存令牌，用完后请吊销。项目已存在时，使用带 `--scope 'project="shop"'` 的令牌即可。

    增加节点、更换采集器或更新 exporter 时，请重新获取并运行命令。每次运行都会替换 exporter 服务的选项（包括手动安装时设置的），因此需要再次加上 `-Collectors`。命令末尾可以追加：

    | 选项 | 适用情况 |
    | --- | --- |
    | `-Project shop` | 令牌有多个项目 |
    | `-Address 10.0.2.5`、`-Name files-1` | 节点需要通过其他地址访问这台机器，或它的名称已被占用 |
    | `-Collectors iis,mssql` | 需要默认指标之外的指标 |

    已装有 exporter 的机器只需填写表单：

    ```
    watchkeep monitor windows 10.0.2.5:9182 --project shop
    ```

    exporter 有响应即表示主机正常；重启后 exporter 会延迟启动，因此 `WindowsDown` 等待五分钟才触发。`WindowsServiceStopped` 监控设为自动启动的 SQL Server、IIS、Active Directory、DNS、DHCP、Hyper-V 和 Exchange；其他服务可以在 *规则* 页面添加到这条规则中。

    用官方版本制作的组件包中含有安装包。以 `--online` 运行的集群在启动时自动下载，`watchkeep status` 显示进度；下载失败时，原因见节点的日志。其他集群请运行：

    ```
    watchkeep bundle build --from upstream --only windows_exporter --key release.key --out windows.wkb
    watchkeep bundle import windows.wkb
    ```

    | 遇到的问题 | 处理方法 |
    | --- | --- |
    | 命令报告 TLS 或信任错误 | 节点的证书已更换，请重新获取命令 |
    | `msiexec failed` | 消息中有安装日志给出的原因和日志的路径；1618 表示另一个安装正在进行 |
    | 主机显示为故障 | 节点必须能访问它的 9182 端口；组策略可能覆盖本地的防火墙规则 |
    | 缺少 CPU 或磁盘数据 | 性能计数器已损坏，请以管理员身份运行 `lodctr /R` |
