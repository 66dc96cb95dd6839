# The alerts of centers and of applications. docs/alerts.md says what to do about each.
groups:
  # Only for centers. Where there are none, these alerts never fire
  - name: centers
    rules:
      - alert: NoCenter
        # The second line: centers are expected if Prometheus has them as targets, or has seen one within a week
        expr: |
          absent(up{job="dispatch"} == 1)
          and on () (up{job="dispatch"} or last_over_time(dispatch_center[7d]))
        for: 30s
        annotations:
          summary: No center answers

      - alert: CenterLost
        expr: sum(increase(dispatch_centers_lost_total[5m])) > 0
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
        expr: min(dispatch_store_safe and on (job, instance) dispatch_center) == 0
        for: 30s
        annotations:
          summary: The store does not take all changes; requests to create or terminate superheroes can fail

      - alert: TurnsLate
        expr: histogram_quantile(0.99, sum by (le) (rate(dispatch_turn_lateness_seconds_bucket[1m]))) > 0.5
        for: 1m
        annotations:
          summary: "1 % of turns are more than {{ $value | humanizeDuration }} late"

  # For all instances. A rule leaves centers out if they have an alert of their own for the same trouble
  - name: workers
    rules:
      - alert: WorkersFailing
        expr: sum by (job, kind) (dispatch_workers_failing) / sum by (job, kind) (dispatch_workers_alive) > 0.1
        for: 5m
        annotations:
          summary: "{{ $value | humanizePercentage }} of the workers of {{ $labels.kind }} are failing"

      - alert: WorkersLate
        expr: max by (job, kind) (dispatch_workers_lateness_max_seconds unless on (job, instance) dispatch_center) > 10
        for: 5m
        annotations:
          summary: "Turns of {{ $labels.kind }} are up to {{ $value | humanizeDuration }} late"

      - alert: KindPaused
        expr: max by (job, kind) (dispatch_workers_kind_paused_seconds) > 3600
        annotations:
          summary: "The kind {{ $labels.kind }} has been paused for {{ $value | humanizeDuration }}; resume it in the console"

      - alert: WorkersNotStored
        expr: min by (job) (dispatch_store_safe unless on (job, instance) dispatch_center) == 0 # the gauge has already waited 30 s
        annotations:
          summary: "The store of {{ $labels.job }} does not keep up; changes of workers are lost if all instances stop"

      - alert: CallsNotDurable
        expr: min by (job) (dispatch_store_durable unless on (job, instance) dispatch_center) == 0
        for: 10s
        annotations:
          summary: "The store of {{ $labels.job }} is away; calls return from memory, or are refused"

      - alert: CallsOftenNotDurable
        # Counts the outages that a scrape has seen, including those that are too short for CallsNotDurable
        expr: max by (job) (resets(dispatch_store_durable[1h])) >= 3
        annotations:
          summary: "The store of {{ $labels.job }} was away {{ $value }} times within the last hour"

      - alert: WorkersGaveUp
        expr: sum by (job, kind) (dispatch_workers_gave_up) > 0
        for: 1m
        annotations:
          summary: "{{ $value }} workers of {{ $labels.kind }} are paused after too many failures or crashes; resume them in the console"

      - alert: RecurringJobGaveUp
        # The second line covers new instances: increase() misses a job that gives up before the first scrape
        expr: |
          sum by (job, kind) (increase(dispatch_recurring_skipped_total[1h])) > 0
          or sum by (job, kind) (dispatch_recurring_skipped_total unless last_over_time(dispatch_recurring_skipped_total[1d] offset 1h)) > 0
        annotations:
          summary: "A recurring job of {{ $labels.job }} has skipped a failing run, and waits for its next time"

      - alert: GiveUpsHandled
        # The second line covers new instances, as in RecurringJobGaveUp
        expr: |
          sum by (job, kind) (increase(dispatch_workers_handled_give_ups_total[1h])) > 0
          or sum by (job, kind) (dispatch_workers_handled_give_ups_total unless last_over_time(dispatch_workers_handled_give_ups_total[1d] offset 1h)) > 0
        annotations:
          summary: "Turns of {{ $labels.kind }} have used up their attempts within the last hour, and their handler has ended them"

      - alert: MessagesFailing
        # Without gave_up, which includes the messages that a worker rejects on purpose
        expr: |
          sum by (job, kind) (rate(dispatch_messages_attempts_seconds_count{outcome="failed"}[5m]))
          / sum by (job, kind) (rate(dispatch_messages_attempts_seconds_count[5m])) > 0.1
        for: 10m # longer than the window, so that a single failure raises no alert
        annotations:
          summary: "{{ $value | humanizePercentage }} of the attempts of messages for {{ $labels.kind }} fail"

      - alert: CallsFailing
        # Nothing retries a call, so one failure is enough. The second line covers new instances, as in RecurringJobGaveUp
        expr: |
          sum by (job, kind) (increase(dispatch_messages_failed_calls_total[15m])) > 0
          or sum by (job, kind) (dispatch_messages_failed_calls_total unless last_over_time(dispatch_messages_failed_calls_total[1d] offset 15m)) > 0
        annotations:
          summary: "Calls of {{ $labels.kind }} have failed within the last 15 minutes; the console has the causes"

      - alert: MessagesWaiting
        # Includes the messages of paused workers, but not those of a paused kind
        expr: |
          max by (job, kind) (dispatch_messages_oldest_seconds) > 300
          unless max by (job, kind) (dispatch_workers_kind_paused_seconds) > 0
        for: 5m
        annotations:
          summary: "A message for {{ $labels.kind }} has waited for {{ $value | humanizeDuration }}"

      - alert: DeadLetters
        expr: sum by (job, kind) (dispatch_messages_dead_letters) > 0
        for: 1m
        annotations:
          summary: "{{ $labels.kind }} has {{ $value }} dead letters; retry or discard them in the console"
