# For applications with workers of their own
groups:
  - name: workers
    rules:
      - alert: WorkersFailing
        expr: sum by (job, kind) (dispatch_workers_failing) / sum by (job, kind) (dispatch_workers_alive) > 0.1
        for: 5m
        annotations:
          summary: "{{ $value | humanizePercentage }} of the workers of {{ $labels.kind }} are failing"

      - alert: WorkersLate
        expr: max by (job, kind) (dispatch_workers_lateness_max_seconds) > 10
        for: 5m
        annotations:
          summary: "Turns of {{ $labels.kind }} are up to {{ $value | humanizeDuration }} late"

      - alert: WorkersNotStored
        expr: min by (job) (dispatch_store_safe and on (job, instance) dispatch_workers_running) == 0 # the gauge has already waited 30 s
        annotations:
          summary: "The store of {{ $labels.job }} does not keep up; changes of workers are lost if all instances stop"

      - alert: CallsNotDurable
        expr: min by (job) (dispatch_store_durable) == 0
        for: 10s
        annotations:
          summary: "The store of {{ $labels.job }} is away; calls return from memory, or are refused"

      - alert: WorkersGaveUp
        expr: sum by (job, kind) (dispatch_workers_gave_up) > 0
        for: 1m
        annotations:
          summary: "{{ $value }} workers of {{ $labels.kind }} have used up their attempts; retry them in the console"

      - alert: RecurringJobGaveUp
        expr: sum by (job, kind) (increase(dispatch_recurring_skipped_total[1h])) > 0
        annotations:
          summary: "A recurring job of {{ $labels.job }} has used up its attempts, and waits for its next time"

      - alert: MessagesWaiting
        expr: max by (job, kind) (dispatch_messages_oldest_seconds) > 300 # includes the messages of paused workers
        for: 5m
        annotations:
          summary: "A message for {{ $labels.kind }} has waited for {{ $value | humanizeDuration }}"

      - alert: DeadLetters
        expr: sum by (job, kind) (dispatch_messages_dead_letters) > 0
        for: 1m
        annotations:
          summary: "{{ $labels.kind }} has {{ $value }} dead letters; retry or discard them in the console"
