groups:
  - name: dispatch
    rules:
      - alert: NoCenter
        expr: absent(up{job="dispatch"} == 1)
        for: 30s
        annotations:
          summary: No center answers

      - alert: CenterLost
        expr: sum(increase(dispatch_heroes_rehomed_total{reason="crash"}[5m])) > 0
        annotations:
          summary: A center was lost within the last five minutes; other centers took over its superheroes

      - alert: CentersMissing
        expr: max(dispatch_centers) < max(max_over_time(dispatch_centers[1h]))
        for: 2m
        annotations:
          summary: "Only {{ $value }} centers are left; there were more within the last hour"

      - alert: ClusterSplit
        expr: count(up{job="dispatch"} == 1) > min(dispatch_centers)
        for: 1m
        annotations:
          summary: "Split brain: {{ $value }} centers answer, but one of them sees fewer"

      - alert: CenterAlone
        expr: dispatch_center_alone == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} finds no other center"

      - alert: CenterDrained
        expr: dispatch_center_drained == 1
        for: 4h
        annotations:
          summary: "{{ $labels.instance }} has been drained for four hours"

      - alert: BackupsNotSafe
        expr: min(dispatch_backups_safe) == 0
        for: 1m
        annotations:
          summary: Backups have been missing for a minute; superheroes can be lost in a crash

      - alert: StoreNotSafe
        expr: min(dispatch_store_safe and on (job, instance) dispatch_center) == 0 # applications have this gauge too
        for: 30s
        annotations:
          summary: The store does not take all changes; requests to create or terminate superheroes can fail

      - alert: TurnsLate
        expr: histogram_quantile(0.99, sum by (le) (rate(dispatch_turn_lateness_seconds_bucket[1m]))) > 0.5
        for: 1m
        annotations:
          summary: "1 % of turns are more than {{ $value | humanizeDuration }} late"
