# Unit tests of the alert rules. Run them with `promtool test rules alerts-test.yml` in this directory.
#
# In each test, the node `bad` has a problem, and the node `good` has a similar but harmless condition.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{instance="bad",job="aitta"}', values: 0x60 }
      - { series: 'up{instance="good",job="aitta"}', values: 1 0 1x58 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaNodeDown",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_node_ready{instance="bad"}', values: 0x60 }
      - { series: 'aitta_node_ready{instance="good"}', values: 0 0 1x58 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaNodeNotReady",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_alerts{instance="bad",node_id="bad",kind="disk-full",severity="critical"}', values: 1x60 }
      - { series: 'aitta_alerts{instance="good",node_id="bad",kind="disk-full",severity="critical"}', values: 1x60 }
      - { series: 'aitta_alerts{instance="good",node_id="good",kind="disk-full",severity="critical"}', values: _x60 1 }
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="AittaCritical",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{node_id="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_alerts{instance="bad",node_id="bad",kind="catching-up",severity="warning"}', values: 1x60 }
      - { series: 'aitta_alerts{instance="good",node_id="bad",kind="catching-up",severity="warning"}', values: 1x60 }
      - { series: 'aitta_alerts{instance="good",node_id="good",kind="catching-up",severity="warning"}', values: _x50 1x10 }
    promql_expr_test:
      - expr: count by (node_id) (ALERTS{alertname="AittaWarning",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{node_id="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_storage_disk_free_bytes{instance="bad"}', values: 10000-10x60 }
      - { series: 'aitta_storage_disk_free_bytes{instance="good"}', values: 10000-1x60 }
      - { series: 'aitta_storage_disk_reserve_bytes{instance="bad"}', values: 100x60 }
      - { series: 'aitta_storage_disk_reserve_bytes{instance="good"}', values: 100x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaDiskFillsUp",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_http_requests_seconds_count{instance="bad",status="429"}', values: 0+600x60 }
      - { series: 'aitta_http_requests_seconds_count{instance="good",status="429"}', values: 0+6x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaOverloaded",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_http_requests_seconds_count{instance="bad",status="500"}', values: _x55 1x5 }
      - { series: 'aitta_http_requests_seconds_count{instance="good",status="500"}', values: 1x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaInternalErrors",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_redis_errors_total{instance="bad",cause="overloaded"}', values: 0+600x60 }
      - { series: 'aitta_redis_errors_total{instance="good",cause="overloaded"}', values: 0+6x60 }
      - { series: 'aitta_redis_errors_total{instance="bad",cause="invalid"}', values: 0x60 }
      - { series: 'aitta_redis_errors_total{instance="good",cause="invalid"}', values: 0+600x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaRedisOverloaded",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_redis_errors_total{instance="bad",cause="internal"}', values: 0x55 1x4 }
      - { series: 'aitta_redis_errors_total{instance="good",cause="internal"}', values: 1x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaRedisInternalErrors",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_redis_errors_total{instance="bad",cause="unauthorized"}', values: 0+600x60 }
      - { series: 'aitta_redis_errors_total{instance="good",cause="unauthorized"}', values: 0+6x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaRedisRefusedAttempts",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_hint_held{instance="bad",target="n3"}', values: 0+100x60 }
      - { series: 'aitta_hint_held{instance="good",target="n3"}', values: 5000x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaHintsGrow",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_hint_refused_total{instance="bad"}', values: 0+1x60 }
      - { series: 'aitta_hint_refused_total{instance="good"}', values: 7x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaHintsRefused",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_journal_fsync_seconds_bucket{instance="bad",le="0.01"}', values: 0+90x60 }
      - { series: 'aitta_journal_fsync_seconds_bucket{instance="good",le="0.01"}', values: 0+100x60 }
      - { series: 'aitta_journal_fsync_seconds_bucket{instance="bad",le="1"}', values: 0+100x60 }
      - { series: 'aitta_journal_fsync_seconds_bucket{instance="good",le="1"}', values: 0+100x60 }
      - { series: 'aitta_journal_fsync_seconds_bucket{instance="bad",le="+Inf"}', values: 0+100x60 }
      - { series: 'aitta_journal_fsync_seconds_bucket{instance="good",le="+Inf"}', values: 0+100x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaFsyncSlow",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_journal_failures_total{instance="bad"}', values: 0x55 1x4 }
      - { series: 'aitta_journal_failures_total{instance="good"}', values: 1x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaJournalFailures",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_storage_writes_stopped{instance="bad"}', values: 1x60 }
      - { series: 'aitta_storage_writes_stopped{instance="good"}', values: 0x59 1 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaWritesStopped",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_http_requests_seconds_count{instance="bad",status="401"}', values: 0+600x60 }
      - { series: 'aitta_http_requests_seconds_count{instance="good",status="401"}', values: 0+6x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaRefusedAttempts",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_handoff_ranges{instance="bad"}', values: 2x60 }
      - { series: 'aitta_handoff_ranges{instance="good"}', values: 2x60 }
      - { series: 'aitta_handoff_bytes_left{instance="bad"}', values: 900x60 }
      - { series: 'aitta_handoff_bytes_left{instance="good"}', values: 900-1x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaHandoffStuck",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_coordinator_siblings_max{instance="bad"}', values: 30x60 }
      - { series: 'aitta_coordinator_siblings_max{instance="good"}', values: 3x60 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaSiblingsPileUp",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  - interval: 1m
    input_series:
      - { series: 'aitta_coordinator_hottest_key_share{instance="bad"}', values: 0.5x60 }
      - { series: 'aitta_coordinator_hottest_key_share{instance="good"}', values: 0x57 0.5x2 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="AittaKeyHot",alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{instance="bad"}', value: 1 }]
  # An outage pages within two minutes, and the page ends five minutes after the outage.
  - interval: 1m
    input_series:
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="unavailable"}', values: 0x60 60+60x2 180x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 62m
        exp_samples: [{ labels: '{alertname="AittaRequestsFailing"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 69m
        exp_samples: []
  # A failover of 20 s does not page, however many nodes see it.
  - interval: 1m
    input_series:
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="unavailable"}', values: 0x60 20x30 }
      - { series: 'aitta_failing_seconds_total{instance="n2",cause="unavailable"}', values: 0x60 20x30 }
      - { series: 'aitta_failing_seconds_total{instance="n3",cause="unavailable"}', values: 0x60 20x30 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 62m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 76m
        exp_samples: []
  # One failure every three minutes pages, even if a different node sees each.
  - interval: 1m
    input_series:
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="internal"}', values: 0x60 1x5 2x5 3x5 4x5 }
      - { series: 'aitta_failing_seconds_total{instance="n2",cause="internal"}', values: 0x63 1x5 2x5 3x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 77m
        exp_samples: [{ labels: '{alertname="AittaRequestsFailing"}', value: 1 }]
  # Failures of 10 s in every 20 minutes page once they have burnt six times the budget of six hours.
  - interval: 1m
    input_series:
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="unavailable"}', values: 0 10x19 20x19 30x19 40x19 50x19 60x19 70x19 80x19 90x19 100x19 110x19 120x19 130x19 140x19 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 202m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 262m
        exp_samples: [{ labels: '{alertname="AittaRequestsFailing"}', value: 1 }]
  # A long outage leaves a warning for half an hour.
  - interval: 1m
    input_series:
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="unavailable"}', values: 0+60x10 600x40 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="AittaRequestsFailing"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="AittaErrorBudgetDrains"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: []
  # What clients cause only warns, however long it lasts.
  - interval: 1m
    input_series:
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="busy"}', values: 0+60x60 }
      - { series: 'aitta_failing_seconds_total{instance="n1",cause="demanding"}', values: 0+60x60 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{alertname="AittaRangeBusy"}', value: 1 }, { labels: '{alertname="AittaRequestsTooDemanding"}', value: 1 }]
