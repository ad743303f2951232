# promtool's tests of the built-in rules together with the pack `node`. Four samples are a minute.
- name: exporters that fail before their host does, and return after it, never fire
  interval: 15s
  input_series:
    - {series: 'up{job="node_exporter",instance="web1"}', values: 1x5 0x40 1x40}
    - {series: 'up{job="redis_exporter",exporter="redis",instance="web1"}', values: 1x3 0x46 1x40}
    - {series: 'up{job="nginx_exporter",exporter="nginx",instance="web1"}', values: 1x6 0x38 1x40}
  promql_expr_test:
    - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))
      eval_time: 20m
      exp_samples: [{labels: '{alertname="HostDown"}', value: 1}]

- name: an exporter that does not return with its host fires then
  interval: 15s
  input_series:
    - {series: 'up{job="node_exporter",instance="web1"}', values: 1x3 0x35 1x40}
    - {series: 'up{job="redis_exporter",exporter="redis",instance="web1"}', values: 1x3 0x80}
  promql_expr_test:
    - {expr: 'ALERTS{alertstate="firing"}', eval_time: 11m, exp_samples: []}
    - expr: count by (alertname) (ALERTS{alertstate="firing"})
      eval_time: 13m
      exp_samples: [{labels: '{alertname="WatchkeepExporterDown"}', value: 1}]

- name: an exporter that was down before is not resolved by the death of its host
  interval: 15s
  input_series:
    - {series: 'up{job="node_exporter",instance="web1"}', values: 1x20 0x40}
    - {series: 'up{job="redis_exporter",exporter="redis",instance="web1"}', values: '0x60'}
  promql_expr_test:
    - expr: count by (alertname) (ALERTS{alertstate="firing"})
      eval_time: 10m
      exp_samples:
        - {labels: '{alertname="HostDown"}', value: 1}
        - {labels: '{alertname="WatchkeepExporterDown"}', value: 1}

- name: the alert of one project holds back none of another
  interval: 15s
  input_series:
    - {series: 'up{job="node_exporter",instance="web1",project="shop"}', values: '0x20'}
    - {series: 'up{job="redis_exporter",exporter="cart",instance="web1",project="shop"}', values: '0x20'}
    - {series: 'up{job="redis_exporter",exporter="vault",instance="web1",project="bank"}', values: '0x20'}
  promql_expr_test:
    - expr: count by (alertname, project) (ALERTS{alertstate="firing"})
      eval_time: 4m
      exp_samples:
        - {labels: '{alertname="HostDown",project="shop"}', value: 1}
        - {labels: '{alertname="WatchkeepExporterDown",project="bank"}', value: 1}
