# Modules that every snmp_exporter gets beside its own files. Debian's build has none.
#
# `watchkeep_health` walks the trees of all vendors: one that a device lacks costs one request. Tables have a row for
# each part, with 0 or 65535 where it has no sensor; the patterns drop these. A device may have two of the trees, and
# a repeated series would fail the scrape, so trees that may occur together have index labels of different names.
modules:
  watchkeep_ports: &ports
    get: [1.3.6.1.2.1.1.3.0]
    walk: [1.3.6.1.2.1.2.2.1.2, 1.3.6.1.2.1.2.2.1.7, 1.3.6.1.2.1.2.2.1.8, 1.3.6.1.2.1.2.2.1.13, 1.3.6.1.2.1.2.2.1.14,
      1.3.6.1.2.1.2.2.1.19, 1.3.6.1.2.1.2.2.1.20, 1.3.6.1.2.1.31.1.1.1.1, 1.3.6.1.2.1.31.1.1.1.6,
      1.3.6.1.2.1.31.1.1.1.10, 1.3.6.1.2.1.31.1.1.1.15, 1.3.6.1.2.1.31.1.1.1.18]
    metrics:
      - {name: sysUpTime, oid: 1.3.6.1.2.1.1.3, type: gauge, help: Hundredths of a second}
      - name: ifAdminStatus
        oid: 1.3.6.1.2.1.2.2.1.7
        type: gauge
        help: 1 = switched on
        <<: &port
          indexes: [{labelname: ifIndex, type: gauge}]
          lookups:
            - {labels: [ifIndex], labelname: ifAlias, oid: 1.3.6.1.2.1.31.1.1.1.18, type: DisplayString}
            - {labels: [ifIndex], labelname: ifDescr, oid: 1.3.6.1.2.1.2.2.1.2, type: DisplayString}
            - {labels: [ifIndex], labelname: ifName, oid: 1.3.6.1.2.1.31.1.1.1.1, type: DisplayString}
      - {<<: *port, name: ifOperStatus, oid: 1.3.6.1.2.1.2.2.1.8, type: gauge, help: 1 = up}
      - {<<: *port, name: ifInDiscards, oid: 1.3.6.1.2.1.2.2.1.13, type: counter, help: Packets}
      - {<<: *port, name: ifInErrors, oid: 1.3.6.1.2.1.2.2.1.14, type: counter, help: Packets}
      - {<<: *port, name: ifOutDiscards, oid: 1.3.6.1.2.1.2.2.1.19, type: counter, help: Packets}
      - {<<: *port, name: ifOutErrors, oid: 1.3.6.1.2.1.2.2.1.20, type: counter, help: Packets}
      - {<<: *port, name: ifHCInOctets, oid: 1.3.6.1.2.1.31.1.1.1.6, type: counter, help: Bytes}
      - {<<: *port, name: ifHCOutOctets, oid: 1.3.6.1.2.1.31.1.1.1.10, type: counter, help: Bytes}
      - {<<: *port, name: ifHighSpeed, oid: 1.3.6.1.2.1.31.1.1.1.15, type: gauge, help: Mbit/s}
  watchkeep_health:
    # A dead device must fail before the pack's timeout, or it would count as slow: 20 seconds above, and here 12 for
    # the filter and 12 for the rest.
    timeout: 4s
    retries: 2
    get:
      # Cisco's processor pool. Some of its other pools are always full.
      - 1.3.6.1.4.1.9.9.48.1.1.1.5.1
      - 1.3.6.1.4.1.9.9.48.1.1.1.6.1
      - 1.3.6.1.4.1.4881.1.1.10.2.36.1.1.2.0
      - 1.3.6.1.4.1.4881.1.1.10.2.1.1.16.0
    walk: [1.3.6.1.2.1.47.1.1.1.1.7,
      1.3.6.1.4.1.9.9.109.1.1.1.1.2, 1.3.6.1.4.1.9.9.109.1.1.1.1.7, 1.3.6.1.4.1.9.9.13.1.3.1.2, 1.3.6.1.4.1.9.9.13.1.3.1.3,
      1.3.6.1.4.1.9.9.221.1.1.1.1.3, 1.3.6.1.4.1.9.9.221.1.1.1.1.18, 1.3.6.1.4.1.9.9.221.1.1.1.1.20,
      1.3.6.1.4.1.2011.5.25.31.1.1.1.1.5, 1.3.6.1.4.1.2011.5.25.31.1.1.1.1.7, 1.3.6.1.4.1.2011.5.25.31.1.1.1.1.11,
      1.3.6.1.4.1.25506.2.6.1.1.1.1.6, 1.3.6.1.4.1.25506.2.6.1.1.1.1.8, 1.3.6.1.4.1.25506.2.6.1.1.1.1.12,
      1.3.6.1.4.1.2011.10.2.6.1.1.1.1.6, 1.3.6.1.4.1.2011.10.2.6.1.1.1.1.8, 1.3.6.1.4.1.2011.10.2.6.1.1.1.1.12,
      1.3.6.1.4.1.4881.1.1.10.2.35.1.1.1.3, 1.3.6.1.4.1.4881.1.1.10.2.1.1.23.1.2, 1.3.6.1.4.1.4881.1.1.10.2.1.1.23.1.3]
    filters:
      # Most of Cisco's sensors measure volts, fans or light, so only those of type 8 (Celsius) are read.
      - oid: 1.3.6.1.4.1.9.9.91.1.1.1.1.1
        values: ["^8$"]
        targets: [1.3.6.1.4.1.9.9.91.1.1.1.1.2, 1.3.6.1.4.1.9.9.91.1.1.1.1.3, 1.3.6.1.4.1.9.9.91.1.1.1.1.4,
          1.3.6.1.4.1.9.9.91.1.1.1.1.5]
    metrics:
      # Huawei
      - oid: 1.3.6.1.4.1.2011.5.25.31.1.1.1.1.5
        regex_extracts: &percent {"": [{regex: "([1-9][0-9]?|100)"}]}
        <<:
          - &cpu {name: device_cpu_percent, help: CPU in use, type: DisplayString}
          - &entity
            indexes: [{labelname: entity, type: gauge}]
            lookups: [&part {labels: [entity], labelname: part, oid: 1.3.6.1.2.1.47.1.1.1.1.7, type: DisplayString}]
      - oid: 1.3.6.1.4.1.2011.5.25.31.1.1.1.1.7
        <<:
          - &memory {name: device_memory_percent, help: Memory in use, type: DisplayString, regex_extracts: *percent}
          - *entity
      - oid: 1.3.6.1.4.1.2011.5.25.31.1.1.1.1.11
        <<:
          - &temperature {name: device_temperature_celsius, help: Temperature, type: DisplayString,
              regex_extracts: {"": [{regex: "(-?[1-9][0-9]?|1[0-9][0-9])"}]}}
          - *entity
      # H3C
      - {<<: [*cpu, *entity], oid: 1.3.6.1.4.1.25506.2.6.1.1.1.1.6, regex_extracts: *percent}
      - {<<: [*memory, *entity], oid: 1.3.6.1.4.1.25506.2.6.1.1.1.1.8}
      - {<<: [*temperature, *entity], oid: 1.3.6.1.4.1.25506.2.6.1.1.1.1.12}
      # Older H3C, below Huawei's number
      - oid: 1.3.6.1.4.1.2011.10.2.6.1.1.1.1.6
        regex_extracts: *percent
        <<:
          - *cpu
          - &unit
            indexes: [{labelname: unit, type: gauge}]
            lookups: [{labels: [unit], labelname: part, oid: 1.3.6.1.2.1.47.1.1.1.1.7, type: DisplayString}]
      - {<<: [*memory, *unit], oid: 1.3.6.1.4.1.2011.10.2.6.1.1.1.1.8}
      - {<<: [*temperature, *unit], oid: 1.3.6.1.4.1.2011.10.2.6.1.1.1.1.12}
      # Cisco. The pack's rules make a percentage of the bytes.
      - <<: *cpu
        oid: 1.3.6.1.4.1.9.9.109.1.1.1.1.7
        regex_extracts: &idle_too {"": [{regex: "([0-9][0-9]?|100)"}]}
        indexes: [{labelname: cpu, type: gauge}]
        lookups: [{labels: [cpu], labelname: entity, oid: 1.3.6.1.4.1.9.9.109.1.1.1.1.2, type: gauge}, *part]
      - {name: device_memory_used_bytes, oid: 1.3.6.1.4.1.9.9.48.1.1.1.5, type: gauge, help: Memory in use}
      - {name: device_memory_free_bytes, oid: 1.3.6.1.4.1.9.9.48.1.1.1.6, type: gauge, help: Free memory}
      - <<: *temperature
        oid: 1.3.6.1.4.1.9.9.13.1.3.1.3
        indexes: [{labelname: sensor, type: gauge}]
        lookups: [{labels: [sensor], labelname: part, oid: 1.3.6.1.4.1.9.9.13.1.3.1.2, type: DisplayString}]
      # Newer Cisco. The pack's rules choose the pool and make degrees of the readings. The columns of 32 bits would
      # wrap at 4 GiB.
      - name: device_pool_used_bytes
        oid: 1.3.6.1.4.1.9.9.221.1.1.1.1.18
        help: Memory in use
        <<: &pool
          type: gauge
          indexes: [{labelname: entity, type: gauge}, {labelname: pool, type: gauge}]
          lookups:
            - *part
            - {labels: [entity, pool], labelname: pool_name, oid: 1.3.6.1.4.1.9.9.221.1.1.1.1.3, type: DisplayString}
      - {<<: *pool, name: device_pool_free_bytes, oid: 1.3.6.1.4.1.9.9.221.1.1.1.1.20, help: Free memory}
      - {<<: *entity, name: device_sensor_scale, oid: 1.3.6.1.4.1.9.9.91.1.1.1.1.2, type: gauge, help: "9 = units, 8 = milli"}
      - {<<: *entity, name: device_sensor_precision, oid: 1.3.6.1.4.1.9.9.91.1.1.1.1.3, type: gauge, help: Decimal places}
      - {<<: *entity, name: device_sensor_value, oid: 1.3.6.1.4.1.9.9.91.1.1.1.1.4, type: gauge, help: Unscaled temperature}
      - {<<: *entity, name: device_sensor_status, oid: 1.3.6.1.4.1.9.9.91.1.1.1.1.5, type: gauge, help: 1 = working}
      # Ruijie
      - {<<: *cpu, oid: 1.3.6.1.4.1.4881.1.1.10.2.36.1.1.2, regex_extracts: *idle_too}
      - {<<: *memory, oid: 1.3.6.1.4.1.4881.1.1.10.2.35.1.1.1.3, indexes: [{labelname: pool, type: gauge}]}
      - {<<: *temperature, oid: 1.3.6.1.4.1.4881.1.1.10.2.1.1.16}
      - <<: *temperature
        oid: 1.3.6.1.4.1.4881.1.1.10.2.1.1.23.1.3
        indexes: [{labelname: chip, type: gauge}]
        lookups: [{labels: [chip], labelname: part, oid: 1.3.6.1.4.1.4881.1.1.10.2.1.1.23.1.2, type: DisplayString}]
  if_mib: *ports
