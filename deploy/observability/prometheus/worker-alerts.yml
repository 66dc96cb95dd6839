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
