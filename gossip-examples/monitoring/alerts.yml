# Alerting rules for Prometheus. docs/troubleshooting.md says how to load them.
# Each service is a job. Adapt the thresholds that are marked with SET.
# The annotation "troubleshooting" names a section of that page.
groups:
  - name: flux-gossip
    rules:
      - alert: GossipMembersMissing
        # SET: the smallest number of nodes in the cluster, minus one, since a node does not count itself.
        expr: flux_gossip_members_nodes < 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} has too few members"
          troubleshooting: Nodes do not find each other

      - alert: GossipNodeNotUp
        # The waiting time must exceed the time for which a new node is JOINING.
        expr: flux_gossip_health{state="UP"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} is not UP"
          troubleshooting: The node is not UP

      - alert: GossipNearlyFull
        # Partial topics are full by design.
        expr: flux_gossip_limit_used_ratio{scope!="partial"} > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }}: {{ or $labels.topic "the heap budget" }} is nearly full on {{ $labels.node }}'
          troubleshooting: Memory is full

      - alert: GossipWritesRefused
        # The second condition finds the refusals before the first scrape of a process, or between two distant scrapes.
        expr: |
          (
            increase(flux_gossip_writes_refused_total[5m]) > 0
            or (
              flux_gossip_writes_refused_total > 0
              unless (
                flux_gossip_writes_refused_total == last_over_time(flux_gossip_writes_refused_total[1d] offset 5m)
                unless on (job, instance) time() - process_start_time_seconds < 300
              )
            )
          )
          unless on (job, node, topic) max_over_time(flux_gossip_limit_used_ratio{scope="partial"}[5m])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} refuses writes to {{ $labels.topic }} ({{ $labels.limit }})"
          troubleshooting: Memory is full

      - alert: GossipJournalLags
        # SET: well above the longest interval of Fsync.every, in milliseconds.
        expr: flux_gossip_journal_lag_milliseconds > 30000
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} does not store the changes of {{ $labels.topic }}"
          troubleshooting: The disk fails

      - alert: GossipTopicStale
        # SET: the limit of staleAfter, in milliseconds.
        expr: flux_gossip_staleness_milliseconds > 30000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} may serve outdated values of {{ $labels.topic }}"
          troubleshooting: A member is behind

      - alert: GossipEntriesUnreadable
        # A new instance reads its topics before its first scrape, and increase() ignores the first value of a series.
        expr: |
          increase(flux_gossip_unreadable_entries_total[5m]) > 0
          or (
            flux_gossip_unreadable_entries_total > 0
            unless (
              flux_gossip_unreadable_entries_total == last_over_time(flux_gossip_unreadable_entries_total[1d] offset 5m)
              unless on (job, instance) time() - process_start_time_seconds < 300
            )
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} cannot read entries of {{ $labels.topic }}"
          troubleshooting: A value is missing or wrong

      - alert: GossipMessagesRefused
        # A node with a topic that is full by design refuses segments all the time, so only other refusals count there.
        expr: |
          increase(flux_gossip_refused_events_total[3m]) > 0
          unless on (job, node) (
            increase(flux_gossip_runs_refused_runs_total[3m]) >= increase(flux_gossip_refused_events_total[3m])
            and on (job, node) (
              flux_gossip_limit_used_ratio{scope="partial"}
            )
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.node }} keeps refusing messages or connections"
          troubleshooting: Connections or messages are refused

      - alert: GossipClockWrong
        expr: flux_gossip_clock_ahead_milliseconds != 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the clock of {{ $labels.node }} differs from those of the other members"
          troubleshooting: A member is behind

      - alert: GossipCertificateExpires
        # SET: fewer days than a certificate has left when it is renewed, as for Tls.warnBefore.
        expr: flux_gossip_certificate_days < 14
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the certificate of {{ $labels.node }} expires soon"
          troubleshooting: Connections or messages are refused
