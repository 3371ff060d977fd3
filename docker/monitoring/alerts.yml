# Prometheus alert rules for Aitta. Each description says what the alert means and what to do first. See metrics.md and
# troubleshooting.md in src/site/markdown for details.
#
# A critical alert pages the operator, so a condition that a client can cause is only a warning.
groups:
  - name: aitta
    rules:
      - alert: AittaNodeDown
        expr: up{job="aitta"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: "Prometheus cannot scrape the node. While it is down, its replicas fall behind and other nodes store hints for it. Restart it with its data directory. Remove it from the cluster only if it is permanently lost."

      - alert: AittaNodeNotReady
        expr: aitta_node_ready == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          description: "The node is not serving requests. GET /health/ready on the node returns the reason."

      # These two rules forward the list that 'aitta status' shows. The other rules watch rates and trends.
      - alert: AittaCritical
        expr: max without (instance, pod) (aitta_alerts{severity="critical"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster reports: {{ $labels.kind }} {{ $labels.node_id }}"
          description: "Run 'aitta status' or open the web console. Both describe the problem and say what to do."

      - alert: AittaWarning
        expr: max without (instance, pod) (aitta_alerts{severity="warning"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The cluster reports: {{ $labels.kind }} {{ $labels.node_id }}"
          description: "Run 'aitta status' or open the web console. Both describe the problem and say what to do."

      - alert: AittaDiskFillsUp
        expr: predict_linear(aitta_storage_disk_free_bytes[6h], 24 * 3600) < aitta_storage_disk_reserve_bytes
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day at the current rate"
          description: "Add nodes or disk space before the node starts refusing new data."

      # The objective is that no request fails in 99.9 % of a node's seconds. These are the multiwindow, multi-burn-rate alerts
      # of the Site Reliability Workbook, chapter 5: the long window shows that the failure matters, and the short one that it
      # continues.
      - record: cause:aitta_failing_seconds:rate5m
        expr: max without (instance, pod) (rate(aitta_failing_seconds_total[5m]))
      - record: cause:aitta_failing_seconds:rate30m
        expr: max without (instance, pod) (rate(aitta_failing_seconds_total[30m]))
      - record: cause:aitta_failing_seconds:rate1h
        expr: max without (instance, pod) (rate(aitta_failing_seconds_total[1h]))
      - record: cause:aitta_failing_seconds:rate6h
        expr: max without (instance, pod) (rate(aitta_failing_seconds_total[6h]))
      - record: cause:aitta_failing_seconds:rate3d
        expr: max without (instance, pod) (rate(aitta_failing_seconds_total[3d]))

      # Holds at 14.4 times the budget for an hour, or 6 times for six hours, until five minutes after the last failure. A client
      # with few requests cannot burn the budget that fast, so a failure in every 5 minutes of a quarter of an hour also counts.
      - record: cause:aitta_failing_seconds:burning
        expr: >-
          cause:aitta_failing_seconds:rate5m > 0 and (
          (cause:aitta_failing_seconds:rate1h > 14.4 * 0.001 and cause:aitta_failing_seconds:rate5m > 14.4 * 0.001)
          or (cause:aitta_failing_seconds:rate6h > 6 * 0.001 and cause:aitta_failing_seconds:rate30m > 6 * 0.001)
          or (min_over_time(cause:aitta_failing_seconds:rate5m[15m]) > 0 and cause:aitta_failing_seconds:rate5m offset 15m))

      - alert: AittaRequestsFailing
        expr: cause:aitta_failing_seconds:burning{cause=~"unavailable|internal"}
        labels: { severity: critical }
        annotations:
          summary: "Requests keep failing through no fault of their clients ({{ $labels.cause }})"
          description: "If the cause is 'unavailable', run 'aitta status' and 'aitta leaders', and look for nodes that are down, slow or catching up. If it is 'internal', the logs of the nodes have the error."

      - alert: AittaErrorBudgetDrains
        expr: >-
          cause:aitta_failing_seconds:rate3d{cause=~"unavailable|internal"} > 0.001 and cause:aitta_failing_seconds:rate6h > 0.001
          and cause:aitta_failing_seconds:rate30m > 0 unless cause:aitta_failing_seconds:burning
        labels: { severity: warning }
        annotations:
          summary: "Requests have failed in more than 0.1 % of the seconds of three days ({{ $labels.cause }})"
          description: "Find the times and the nodes in aitta_failing_seconds_total, and read their logs. Look for pauses and restarts."

      - alert: AittaRangeBusy
        expr: cause:aitta_failing_seconds:burning{cause="busy"}
        labels: { severity: warning }
        annotations:
          summary: "Scripts or other long requests keep a range busy"
          description: "HTTP requests for that range fail with 503, and Redis commands wait or fail. 'aitta slow' names the long requests and their clients."

      - alert: AittaRequestsTooDemanding
        expr: cause:aitta_failing_seconds:burning{cause="demanding"}
        labels: { severity: warning }
        annotations:
          summary: "Requests with short timeouts or high quorums keep failing"
          description: "These requests need more than a majority of the replicas, or leave them less than half of aitta.request.timeout. If the clients need that, look for a node that is down or slow. Otherwise change the clients."

      - alert: AittaOverloaded
        expr: sum by (instance) (rate(aitta_http_requests_seconds_count{status="429"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is shedding load"
          description: "The node receives more requests than it can handle, and rejects some with 429. Add nodes or reduce the request rate."

      - alert: AittaInternalErrors
        # The time series does not exist before the first 500 response, so increase() misses that response. The second
        # clause detects it.
        expr: >-
          sum by (instance) (increase(aitta_http_requests_seconds_count{status="500"}[10m])) > 0
          or sum by (instance) (aitta_http_requests_seconds_count{status="500"}
          unless aitta_http_requests_seconds_count{status="500"} offset 10m) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has returned status 500"
          description: "This indicates a bug or damaged data. Search the node's log for the request id of the failed response."

      - alert: AittaRedisOverloaded
        expr: sum by (instance) (rate(aitta_redis_errors_total{cause="overloaded"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is shedding Redis commands"
          description: "The node lacks the CPU time or memory for some commands, and rejects them. Run 'aitta top' to find the busiest clients. Add nodes or reduce the load."

      - alert: AittaRedisInternalErrors
        expr: sum by (instance) (increase(aitta_redis_errors_total{cause="internal"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has replied to a Redis command with an internal error"
          description: "This indicates a bug or damaged data. The cause is in the log of this node or of the range's leader."

      - alert: AittaRedisRefusedAttempts
        expr: sum by (instance) (rate(aitta_redis_errors_total{cause="unauthorized"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is refusing unauthorized Redis commands"
          description: "Clients are sending commands without a valid token or the required role. The file audit-refused.log in the node's data directory records wrong tokens and missing roles."

      - alert: AittaHintsGrow
        expr: sum by (instance, target) (delta(aitta_hint_held[15m])) > 1000
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is accumulating hints for {{ $labels.target }}"
          description: "The target node is down or accepts its missed writes too slowly. Restart it or check its load. New hints are refused once they reach aitta.hint.max-size."

      - alert: AittaHintsRefused
        expr: increase(aitta_hint_refused_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no space for hints"
          description: "Writes for unreachable nodes are being stored with fewer copies than intended. Bring those nodes back, free disk space, or raise aitta.hint.max-size."

      - alert: AittaFsyncSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(aitta_journal_fsync_seconds_bucket[5m]))) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The 99th-percentile fsync latency on {{ $labels.instance }} is above 50 ms"
          description: "Writes on this node are waiting for the disk. Check whether other processes use the disk, or move the data to a faster one."

      - alert: AittaJournalFailures
        expr: increase(aitta_journal_failures_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its journal"
          description: "The node's log has the error. Check the disk."

      - alert: AittaWritesStopped
        expr: aitta_storage_writes_stopped == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Writes on {{ $labels.instance }} are blocked by compaction"
          description: "RocksDB compaction cannot keep up with the write load. Reduce the load, add nodes, or use a faster disk."

      - alert: AittaRefusedAttempts
        expr: sum by (instance) (rate(aitta_http_requests_seconds_count{status=~"401|403"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is refusing unauthorized requests"
          description: "Clients are sending requests without a valid token or the required role. The file audit-refused.log in the node's data directory records their addresses and requests."

      - alert: AittaHandoffStuck
        expr: aitta_handoff_ranges > 0 and changes(aitta_handoff_ranges[15m]) == 0 and changes(aitta_handoff_bytes_left[15m]) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The handoff of {{ $value }} ranges to {{ $labels.instance }} is not making progress"
          description: "Moving a range needs a majority of its owners. Start any owners that are down, and check the log of the sending node."

      - alert: AittaSiblingsPileUp
        expr: aitta_coordinator_siblings_max > 20
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A read on {{ $labels.instance }} found {{ $value }} siblings of one key"
          description: "A client is probably writing without the causal context of its last read. Run 'aitta conflicts' to find the key. At aitta.limits.max-siblings, further writes fail with 409."

      - alert: AittaKeyHot
        expr: aitta_coordinator_hottest_key_share > 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "One key receives {{ $value | humanizePercentage }} of the requests to {{ $labels.instance }}"
          description: "Run 'aitta top' to find the key and its clients. Adding nodes does not help, because the same replicas serve it. Cache the value or split it across several keys."
