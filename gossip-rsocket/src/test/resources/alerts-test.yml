# Incidents for "promtool test rules", with one sample a minute. Each begins after ten quiet minutes.
rule_files: [../../../../gossip-examples/monitoring/alerts.yml]
tests:
  - name: a node is cut off
    interval: 1m
    input_series:
      - series: flux_gossip_members_nodes{job="shop", node="a"}
        values: 2x9 0x20
    alert_rule_test:
      - {eval_time: 14m, alertname: GossipMembersMissing, exp_alerts: []}
      - eval_time: 15m
        alertname: GossipMembersMissing
        exp_alerts:
          - exp_labels: {job: shop, node: a, severity: warning}
            exp_annotations:
              summary: "shop: a has too few members"
              troubleshooting: Nodes do not find each other

  - name: a node is degraded
    interval: 1m
    input_series:
      - series: flux_gossip_health{job="shop", node="a", state="UP"}
        values: 1x9 0x20
    alert_rule_test:
      - {eval_time: 14m, alertname: GossipNodeNotUp, exp_alerts: []}
      - eval_time: 15m
        alertname: GossipNodeNotUp
        exp_alerts:
          - exp_labels: {job: shop, node: a, state: UP, severity: critical}
            exp_annotations:
              summary: "shop: a is not UP"
              troubleshooting: The node is not UP

  - name: a topic fills up
    interval: 1m
    input_series:
      - series: flux_gossip_limit_used_ratio{job="shop", node="a", topic="flags", scope="topic"}
        values: 0.8x9 0.85x20
    alert_rule_test:
      - {eval_time: 10m, alertname: GossipNearlyFull, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipNearlyFull
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, scope: topic, severity: warning}
            exp_annotations:
              summary: "shop: flags is nearly full on a"
              troubleshooting: Memory is full

  - name: the heap budget fills up
    interval: 1m
    input_series:
      - series: flux_gossip_limit_used_ratio{job="shop", node="a", scope="heap"}
        values: 0.8x9 0.85x20
    alert_rule_test:
      - {eval_time: 10m, alertname: GossipNearlyFull, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipNearlyFull
        exp_alerts:
          - exp_labels: {job: shop, node: a, scope: heap, severity: warning}
            exp_annotations:
              summary: "shop: the heap budget is nearly full on a"
              troubleshooting: Memory is full

  - name: one write is refused, and only another service has the topic as partial
    interval: 1m
    input_series:
      - series: flux_gossip_writes_refused_total{job="shop", node="a", topic="flags", limit="maxKeys"}
        values: 0x9 1x20
      - series: flux_gossip_limit_used_ratio{job="edge", node="a", topic="flags", scope="partial"}
        values: 1x30
    alert_rule_test:
      - {eval_time: 10m, alertname: GossipWritesRefused, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipWritesRefused
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, limit: maxKeys, severity: critical}
            exp_annotations:
              summary: "shop: a refuses writes to flags (maxKeys)"
              troubleshooting: Memory is full

  - name: the disk is full
    interval: 1m
    input_series:
      - series: flux_gossip_journal_lag_milliseconds{job="shop", node="a", topic="flags"}
        values: 900x9 60000+60000x20
    alert_rule_test:
      - {eval_time: 10m, alertname: GossipJournalLags, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipJournalLags
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, severity: critical}
            exp_annotations:
              summary: "shop: a does not store the changes of flags"
              troubleshooting: The disk fails

  - name: no check of staleness succeeds
    interval: 1m
    input_series:
      - series: flux_gossip_staleness_milliseconds{job="shop", node="a", topic="flags"}
        values: 4000x9 60000+60000x20
    alert_rule_test:
      - {eval_time: 10m, alertname: GossipTopicStale, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipTopicStale
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, severity: warning}
            exp_annotations:
              summary: "shop: a may serve outdated values of flags"
              troubleshooting: A member is behind

  - name: another version writes unreadable values
    interval: 1m
    input_series:
      - series: flux_gossip_unreadable_entries_total{job="shop", node="a", topic="flags"}
        values: 0x9 5x20
    alert_rule_test:
      - {eval_time: 10m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipEntriesUnreadable
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, severity: warning}
            exp_annotations:
              summary: "shop: a cannot read entries of flags"
              troubleshooting: A value is missing or wrong

  - name: a new instance counts before its first scrape
    interval: 1m
    input_series:
      - series: flux_gossip_unreadable_entries_total{job="shop", node="a", topic="flags"}
        values: _x10 5x20
      - series: flux_gossip_writes_refused_total{job="shop", node="a", topic="flags", limit="maxKeys"}
        values: _x10 5x20
    alert_rule_test:
      - eval_time: 11m
        alertname: GossipEntriesUnreadable
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, severity: warning}
            exp_annotations:
              summary: "shop: a cannot read entries of flags"
              troubleshooting: A value is missing or wrong
      - {eval_time: 16m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - eval_time: 11m
        alertname: GossipWritesRefused
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, limit: maxKeys, severity: critical}
            exp_annotations:
              summary: "shop: a refuses writes to flags (maxKeys)"
              troubleshooting: Memory is full
      - {eval_time: 16m, alertname: GossipWritesRefused, exp_alerts: []}

  - name: failed scrapes do not bring back an old event
    interval: 1m
    input_series:
      - series: flux_gossip_unreadable_entries_total{job="shop", node="a", topic="flags"}
        values: 0x4 5x60 stale _x2 5x20 stale _x14 5x20
      - series: flux_gossip_writes_refused_total{job="shop", node="a", topic="flags", limit="maxKeys"}
        values: 0x4 5x60 stale _x2 5x20 stale _x14 5x20
    alert_rule_test:
      - {eval_time: 70m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 72m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 73m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 74m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 106m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 108m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 70m, alertname: GossipWritesRefused, exp_alerts: []}
      - {eval_time: 72m, alertname: GossipWritesRefused, exp_alerts: []}
      - {eval_time: 73m, alertname: GossipWritesRefused, exp_alerts: []}
      - {eval_time: 74m, alertname: GossipWritesRefused, exp_alerts: []}
      - {eval_time: 106m, alertname: GossipWritesRefused, exp_alerts: []}
      - {eval_time: 108m, alertname: GossipWritesRefused, exp_alerts: []}

  - name: a restarted process that reaches its earlier count is new
    interval: 1m
    input_series:
      - series: flux_gossip_unreadable_entries_total{job="shop", instance="i", node="a", topic="flags"}
        values: 0x4 5x60 stale _x9 5x20
      - series: flux_gossip_writes_refused_total{job="shop", instance="i", node="a", topic="flags", limit="maxKeys"}
        values: 0x4 5x60 stale _x9 5x20
      - series: process_start_time_seconds{job="shop", instance="i"}
        values: 0x65 stale _x9 4500x20
    alert_rule_test:
      - eval_time: 78m
        alertname: GossipEntriesUnreadable
        exp_alerts:
          - exp_labels: {job: shop, instance: i, node: a, topic: flags, severity: warning}
            exp_annotations:
              summary: "shop: a cannot read entries of flags"
              troubleshooting: A value is missing or wrong
      - eval_time: 78m
        alertname: GossipWritesRefused
        exp_alerts:
          - exp_labels: {job: shop, instance: i, node: a, topic: flags, limit: maxKeys, severity: critical}
            exp_annotations:
              summary: "shop: a refuses writes to flags (maxKeys)"
              troubleshooting: Memory is full
      - {eval_time: 85m, alertname: GossipEntriesUnreadable, exp_alerts: []}
      - {eval_time: 85m, alertname: GossipWritesRefused, exp_alerts: []}

  - name: an event while the scrapes fail counts afterwards
    interval: 1m
    input_series:
      - series: flux_gossip_unreadable_entries_total{job="shop", node="a", topic="flags"}
        values: 0x9 stale _x9 5x20
      - series: flux_gossip_writes_refused_total{job="shop", node="a", topic="flags", limit="maxKeys"}
        values: 0x9 stale _x9 5x20
    alert_rule_test:
      - eval_time: 22m
        alertname: GossipEntriesUnreadable
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, severity: warning}
            exp_annotations:
              summary: "shop: a cannot read entries of flags"
              troubleshooting: A value is missing or wrong
      - eval_time: 22m
        alertname: GossipWritesRefused
        exp_alerts:
          - exp_labels: {job: shop, node: a, topic: flags, limit: maxKeys, severity: critical}
            exp_annotations:
              summary: "shop: a refuses writes to flags (maxKeys)"
              troubleshooting: Memory is full

  - name: a node with a partial topic refuses connections
    interval: 1m
    input_series:
      - series: flux_gossip_refused_events_total{job="shop", node="a"}
        values: 0+10x9 112+22x20
      - series: flux_gossip_runs_refused_runs_total{job="shop", node="a"}
        values: 0+10x30
      - series: flux_gossip_limit_used_ratio{job="shop", node="a", topic="some", scope="partial"}
        values: 1x30
    alert_rule_test:
      - {eval_time: 19m, alertname: GossipMessagesRefused, exp_alerts: []}
      - eval_time: 20m
        alertname: GossipMessagesRefused
        exp_alerts:
          - exp_labels: {job: shop, node: a, severity: warning}
            exp_annotations:
              summary: "shop: a keeps refusing messages or connections"
              troubleshooting: Connections or messages are refused

  - name: a clock falls behind
    interval: 1m
    input_series:
      - series: flux_gossip_clock_ahead_milliseconds{job="shop", node="a"}
        values: 0x9 -300000x20
    alert_rule_test:
      - {eval_time: 14m, alertname: GossipClockWrong, exp_alerts: []}
      - eval_time: 15m
        alertname: GossipClockWrong
        exp_alerts:
          - exp_labels: {job: shop, node: a, severity: warning}
            exp_annotations:
              summary: "shop: the clock of a differs from those of the other members"
              troubleshooting: A member is behind

  - name: a certificate is not renewed
    interval: 1m
    input_series:
      - series: flux_gossip_certificate_days{job="shop", node="a"}
        values: 14x9 13x20
    alert_rule_test:
      - {eval_time: 19m, alertname: GossipCertificateExpires, exp_alerts: []}
      - eval_time: 20m
        alertname: GossipCertificateExpires
        exp_alerts:
          - exp_labels: {job: shop, node: a, severity: warning}
            exp_annotations:
              summary: "shop: the certificate of a expires soon"
              troubleshooting: Connections or messages are refused

  - name: a rolling update is silent
    interval: 1m
    input_series:
      - series: flux_gossip_health{job="shop", node="a", state="UP"}
        values: 1x9 0 stale
      - series: flux_gossip_health{job="shop", node="b", state="UP"}
        values: _x8 0 0 1x20
      - series: flux_gossip_members_nodes{job="shop", node="b"}
        values: _x8 0 0 1x20
      - series: flux_gossip_refused_events_total{job="shop", node="b"}
        values: _x8 0 1 2x20
      - series: flux_gossip_certificate_days{job="shop", node="b"}
        values: _x8 NaN NaN NaN
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: []}

  - name: topics that are full by design are silent, also after their node has stopped
    interval: 1m
    input_series:
      - series: flux_gossip_limit_used_ratio{job="shop", node="a", topic="some", scope="partial"}
        values: 1x20 stale
      - series: flux_gossip_writes_refused_total{job="shop", node="a", topic="some", limit="maxKeys"}
        values: 0+5x20 stale
      - series: flux_gossip_refused_events_total{job="shop", node="a"}
        values: 0+10x20 stale
      - series: flux_gossip_runs_refused_runs_total{job="shop", node="a"}
        values: 0+10x20 stale
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: []}
