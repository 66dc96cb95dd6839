# promtool test rules alerts_test.yml
rule_files:
  - alerts.yml
evaluation_interval: 5s

tests:
  - name: two healthy centers raise no alert
    interval: 5s
    input_series:
      - series: up{job="dispatch", instance="a"}
        values: 1x60
      - series: up{job="dispatch", instance="b"}
        values: 1x60
      - series: dispatch_centers{instance="a"}
        values: 2x60
      - series: dispatch_centers{instance="b"}
        values: 2x60
      - series: dispatch_backups_safe{instance="a"}
        values: 1x60
      - series: dispatch_center{instance="a"}
        values: 1x60
      - series: dispatch_store_safe{instance="a"}
        values: 1x60
      - series: dispatch_centers_lost_total{instance="a"}
        values: 7x60
      - series: dispatch_heroes_rehomed_total{instance="a", reason="leave"}
        values: 0+1x60
      - series: dispatch_turn_lateness_seconds_bucket{instance="a", le="0.1"}
        values: 0+100x60
      - series: dispatch_turn_lateness_seconds_bucket{instance="a", le="0.5"}
        values: 0+100x60
      - series: dispatch_turn_lateness_seconds_bucket{instance="a", le="+Inf"}
        values: 0+100x60
    promql_expr_test:
      - expr: ALERTS
        eval_time: 5m

  - name: a center is alone, and another stays drained
    interval: 1m
    input_series:
      - series: dispatch_center_alone{instance="a"}
        values: 0 1x10
      - series: dispatch_center_drained{instance="b"}
        values: 1x250
    alert_rule_test:
      - alertname: CenterAlone
        eval_time: 90s
      - alertname: CenterAlone
        eval_time: 3m
        exp_alerts:
          - exp_labels:
              instance: a
            exp_annotations:
              summary: a finds no other center
      - alertname: CenterDrained
        eval_time: 3h
      - alertname: CenterDrained
        eval_time: 4h1m
        exp_alerts:
          - exp_labels:
              instance: b
            exp_annotations:
              summary: b has been drained for four hours

  - name: no center answers
    interval: 5s
    input_series:
      - series: up{job="dispatch", instance="a"}
        values: 1x11 0x12
    alert_rule_test:
      - alertname: NoCenter
        eval_time: 55s
      - alertname: NoCenter
        eval_time: 90s
        exp_alerts:
          - exp_annotations:
              summary: No center answers

  - name: service discovery drops the last center
    interval: 5s
    input_series:
      - series: up{job="dispatch", instance="a"}
        values: 1x11 stale
      - series: dispatch_center{job="dispatch", instance="a"}
        values: 1x11 stale
    alert_rule_test:
      - alertname: NoCenter
        eval_time: 10m
        exp_alerts:
          - exp_annotations:
              summary: No center answers

  - name: a healthy application without centers raises no alert
    interval: 5s
    input_series:
      - series: up{job="shop", instance="a"}
        values: 1x60
      - series: dispatch_store_safe{job="shop", instance="a"}
        values: 1x60
    promql_expr_test:
      - expr: ALERTS
        eval_time: 5m

  - name: a center that is late and has lost its store raises one alert for each trouble
    interval: 5s
    input_series:
      - series: up{job="dispatch", instance="a"}
        values: 1x130
      - series: dispatch_center{job="dispatch", instance="a"}
        values: 1x130
      - series: dispatch_store_safe{job="dispatch", instance="a"}
        values: 0x130
      - series: dispatch_store_durable{job="dispatch", instance="a"}
        values: 0x130
      - series: dispatch_workers_lateness_max_seconds{job="dispatch", instance="a", kind="heroes"}
        values: 30x130
      - series: dispatch_turn_lateness_seconds_bucket{job="dispatch", instance="a", le="30"}
        values: 0+100x130
      - series: dispatch_turn_lateness_seconds_bucket{job="dispatch", instance="a", le="+Inf"}
        values: 0+100x130
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="StoreNotSafe"}', value: 1}
          - {labels: '{alertname="TurnsLate"}', value: 1}

  - name: other centers take over after a crash
    interval: 5s
    input_series:
      - series: dispatch_centers_lost_total{instance="a"}
        values: 0x11 1x80
    alert_rule_test:
      - alertname: CenterLost
        eval_time: 55s
      - alertname: CenterLost
        eval_time: 60s
        exp_alerts:
          - exp_annotations:
              summary: A center was lost within the last five minutes; other centers took over its superheroes
      - alertname: CenterLost
        eval_time: 6m10s

  - name: one of three centers is missing
    interval: 5s
    input_series:
      - series: dispatch_centers{instance="a"}
        values: 3x11 2x40
    alert_rule_test:
      - alertname: CentersMissing
        eval_time: 2m
      - alertname: CentersMissing
        eval_time: 3m
        exp_alerts:
          - exp_annotations:
              summary: "Only 2 centers are left; there were more within the last hour"

  - name: two centers are split
    interval: 5s
    input_series:
      - series: up{job="dispatch", instance="a"}
        values: 1x40
      - series: up{job="dispatch", instance="b"}
        values: 1x40
      - series: dispatch_centers{instance="a"}
        values: 2x11 1x30
      - series: dispatch_centers{instance="b"}
        values: 2x11 1x30
    alert_rule_test:
      - alertname: ClusterSplit
        eval_time: 1m30s
      - alertname: ClusterSplit
        eval_time: 2m30s
        exp_alerts:
          - exp_annotations:
              summary: "Split brain: 2 centers answer, but one of them sees fewer"

  - name: backups are missing for a minute
    interval: 5s
    input_series:
      - series: dispatch_backups_safe{instance="a"}
        values: 1x40
      - series: dispatch_backups_safe{instance="b"}
        values: 1x11 0x30
    alert_rule_test:
      - alertname: BackupsNotSafe
        eval_time: 1m30s
      - alertname: BackupsNotSafe
        eval_time: 2m30s
        exp_alerts:
          - exp_annotations:
              summary: Backups have been missing for a minute; superheroes can be lost in a crash

  - name: one center cannot save its superheroes
    interval: 5s
    input_series:
      - series: dispatch_store_safe{instance="a"}
        values: 1x40
      - series: dispatch_center{instance="b"}
        values: 1x40
      - series: dispatch_store_safe{instance="b"}
        values: 1x11 0x30
    alert_rule_test:
      - alertname: StoreNotSafe
        eval_time: 1m15s
      - alertname: StoreNotSafe
        eval_time: 1m45s
        exp_alerts:
          - exp_annotations:
              summary: The store does not take all changes; requests to create or terminate superheroes can fail

  - name: 5 % of turns are late
    interval: 5s
    input_series:
      - series: dispatch_turn_lateness_seconds_bucket{instance="a", le="0.1"}
        values: 0+95x40
      - series: dispatch_turn_lateness_seconds_bucket{instance="a", le="1"}
        values: 0+100x40
      - series: dispatch_turn_lateness_seconds_bucket{instance="a", le="+Inf"}
        values: 0+100x40
    alert_rule_test:
      - alertname: TurnsLate
        eval_time: 50s
      - alertname: TurnsLate
        eval_time: 2m
        exp_alerts:
          - exp_annotations:
              summary: "1 % of turns are more than 820ms late"

  - name: one of two kinds of an application fails and is late
    interval: 1m
    input_series:
      - series: dispatch_workers_alive{job="shop", kind="mails"}
        values: 100x10
      - series: dispatch_workers_failing{job="shop", kind="mails"}
        values: 50x10
      - series: dispatch_workers_lateness_max_seconds{job="shop", kind="mails"}
        values: 30x10
      - series: dispatch_workers_alive{job="shop", kind="trials"}
        values: 100x10
      - series: dispatch_workers_failing{job="shop", kind="trials"}
        values: 1x10
      - series: dispatch_workers_lateness_max_seconds{job="shop", kind="trials"}
        values: 1x10
    alert_rule_test:
      - alertname: WorkersFailing
        eval_time: 4m
      - alertname: WorkersFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: shop, kind: mails}
            exp_annotations:
              summary: 50% of the workers of mails are failing
      - alertname: WorkersLate
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: shop, kind: mails}
            exp_annotations:
              summary: Turns of mails are up to 30s late

  - name: the store of one instance of an application falls behind, as does that of a center
    interval: 10s
    input_series:
      - series: dispatch_store_safe{job="shop", instance="a"}
        values: 1x5 0x10 1x10
      - series: dispatch_store_safe{job="shop", instance="b"}
        values: 1x27
      - series: dispatch_store_safe{job="dispatch", instance="c"}
        values: 0x27
      - series: dispatch_center{job="dispatch", instance="c"}
        values: 1x27
    alert_rule_test:
      - alertname: WorkersNotStored
        eval_time: 50s
      - alertname: WorkersNotStored
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: shop}
            exp_annotations:
              summary: The store of shop does not keep up; changes of workers are lost if all instances stop
      - alertname: WorkersNotStored
        eval_time: 4m

  - name: one instance of an application loses its store for a moment, and later for longer
    interval: 10s
    input_series:
      - series: dispatch_store_durable{job="shop", instance="a"}
        values: 1x5 0 1x4 0x10 1x10
      - series: dispatch_store_durable{job="shop", instance="b"}
        values: 1x33
    alert_rule_test:
      - alertname: CallsNotDurable
        eval_time: 1m
      - alertname: CallsNotDurable
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: shop}
            exp_annotations:
              summary: The store of shop is away; calls return from memory, or are refused
      - alertname: CallsNotDurable
        eval_time: 5m

  - name: an operator pauses a kind, and forgets it
    interval: 1m
    input_series:
      - series: dispatch_workers_kind_paused_seconds{job="shop", instance="a", kind="rides"}
        values: 0+60x90 0x5
      - series: dispatch_messages_oldest_seconds{job="shop", instance="a", kind="rides"}
        values: 0+60x90 0x5
    alert_rule_test:
      - alertname: MessagesWaiting
        eval_time: 30m
      - alertname: KindPaused
        eval_time: 30m
      - alertname: KindPaused
        eval_time: 70m
        exp_alerts:
          - exp_labels: {job: shop, kind: rides}
            exp_annotations:
              summary: The kind rides has been paused for 1h 10m 0s; resume it in the console
      - alertname: KindPaused
        eval_time: 93m

  - name: messages and jobs fail until an operator retries them
    interval: 1m
    input_series:
      - series: dispatch_workers_gave_up{job="shop", kind="accounts"}
        values: 0 2x9 0x5
      - series: dispatch_messages_oldest_seconds{job="shop", kind="accounts"}
        values: 0 600x9 0x5
      - series: dispatch_messages_oldest_seconds{job="shop", kind="mails"}
        values: 20x16
      - series: dispatch_messages_dead_letters{job="shop", instance="a", kind="accounts"}
        values: 0 1x9 0x5
      - series: dispatch_messages_dead_letters{job="shop", instance="b", kind="accounts"}
        values: 0 2x9 0x5
      - series: dispatch_recurring_skipped_total{job="shop", kind="recurring"}
        values: 0 1x70
    alert_rule_test:
      - alertname: WorkersGaveUp
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: shop, kind: accounts}
            exp_annotations:
              summary: 2 workers of accounts are paused after too many failures or crashes; resume them in the console
      - alertname: WorkersGaveUp
        eval_time: 13m
      - alertname: MessagesWaiting
        eval_time: 4m
      - alertname: MessagesWaiting
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: shop, kind: accounts}
            exp_annotations:
              summary: A message for accounts has waited for 10m 0s
      - alertname: DeadLetters
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: shop, kind: accounts}
            exp_annotations:
              summary: accounts has 3 dead letters; retry or discard them in the console
      - alertname: DeadLetters
        eval_time: 13m
      - alertname: RecurringJobGaveUp
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: shop, kind: recurring}
            exp_annotations:
              summary: A recurring job of shop has skipped a failing run, and waits for its next time
      - alertname: RecurringJobGaveUp
        eval_time: 65m

  - name: the store of an application raises no alert about superheroes
    interval: 1m
    input_series:
      - series: dispatch_store_safe{job="shop", instance="a"}
        values: 0x5
    alert_rule_test:
      - alertname: StoreNotSafe
        eval_time: 3m

  - name: a job gives up before the first scrape, and a later gap in the scrapes does not repeat the alert
    interval: 1m
    input_series:
      - series: dispatch_recurring_skipped_total{job="shop", kind="recurring"}
        values: 1x10 stale _x10 1x70
    alert_rule_test:
      - alertname: RecurringJobGaveUp
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: shop, kind: recurring}
            exp_annotations:
              summary: A recurring job of shop has skipped a failing run, and waits for its next time
      - alertname: RecurringJobGaveUp
        eval_time: 75m

  - name: handlers end turns before and after the first scrape
    interval: 1m
    input_series:
      - series: dispatch_workers_handled_give_ups_total{job="shop", kind="mails"}
        values: 1x70 2x70
      - series: dispatch_workers_handled_give_ups_total{job="shop", kind="exports"}
        values: 0x140
    alert_rule_test:
      - alertname: GiveUpsHandled
        eval_time: 3m
        exp_alerts: &handled
          - exp_labels: {job: shop, kind: mails}
            exp_annotations:
              summary: Turns of mails have used up their attempts within the last hour, and their handler has ended them
      - alertname: GiveUpsHandled
        eval_time: 65m
      - alertname: GiveUpsHandled
        eval_time: 75m
        exp_alerts: *handled

  - name: calls fail before and after the first scrape, while another kind only rejects calls
    interval: 1m
    input_series:
      - series: dispatch_messages_failed_calls_total{job="shop", kind="accounts"}
        values: 20x30 21x30
      - series: dispatch_messages_failed_calls_total{job="shop", kind="orders"}
        values: 0x60
      - series: dispatch_messages_attempts_seconds_count{job="shop", kind="orders", outcome="gave_up"}
        values: 0+50x60
    alert_rule_test:
      - alertname: CallsFailing
        eval_time: 1m
        exp_alerts: &calls
          - exp_labels: {job: shop, kind: accounts}
            exp_annotations:
              summary: Calls of accounts have failed within the last 15 minutes; the console has the causes
      - alertname: CallsFailing
        eval_time: 20m
      - alertname: CallsFailing
        eval_time: 33m
        exp_alerts: *calls
      - alertname: CallsFailing
        eval_time: 50m

  - name: a store has three short outages
    interval: 5s
    input_series:
      - series: dispatch_store_durable{job="shop", instance="a"}
        values: 1x10 0 1x10 0 1x10 0 1x750
    alert_rule_test:
      - alertname: CallsOftenNotDurable
        eval_time: 2m30s
      - alertname: CallsOftenNotDurable
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: shop}
            exp_annotations:
              summary: The store of shop was away 3 times within the last hour
      - alertname: CallsOftenNotDurable
        eval_time: 62m

  - name: messages of one kind keep failing, while another kind fails once and a third rejects messages
    interval: 1m
    input_series:
      - series: dispatch_messages_attempts_seconds_count{job="shop", kind="accounts", outcome="completed"}
        values: 0+30x15
      - series: dispatch_messages_attempts_seconds_count{job="shop", kind="accounts", outcome="failed"}
        values: 0+10x15
      - series: dispatch_messages_attempts_seconds_count{job="shop", kind="mails", outcome="failed"}
        values: 0 1x14
      - series: dispatch_messages_attempts_seconds_count{job="shop", kind="orders", outcome="gave_up"}
        values: 0+10x15
    alert_rule_test:
      - alertname: MessagesFailing
        eval_time: 9m
      - alertname: MessagesFailing
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, kind: accounts}
            exp_annotations:
              summary: 25% of the attempts of messages for accounts fail
