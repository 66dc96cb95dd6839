# Cases for promtool. DashboardTests replaces each <title> with the query of that panel.
evaluation_interval: 5s
tests:
  - name: The last center dies after a minute
    interval: 5s
    input_series:
      - { series: dispatch_centers, values: 1+0x12 stale }
      - { series: dispatch_heroes, values: 100+0x12 stale }
      - { series: dispatch_turns_total, values: 0+125x12 stale }
      - { series: dispatch_backups_safe, values: 1+0x12 stale }
      - { series: 'dispatch_turn_lateness_seconds_bucket{le="0.25"}', values: 0+125x12 stale }
      - { series: 'dispatch_turn_lateness_seconds_bucket{le="+Inf"}', values: 0+125x12 stale }
      - { series: dispatch_live_viewers, values: 2+0x12 stale }
    promql_expr_test:
      - { eval_time: 60s, expr: '<Centers>', exp_samples: [value: 1] }
      - { eval_time: 60s, expr: '<Superheroes>', exp_samples: [value: 100] }
      - { eval_time: 60s, expr: 'round(<Turns per second>)', exp_samples: [value: 25] }
      - { eval_time: 60s, expr: '<Backups safe>', exp_samples: [value: 1] }
      - { eval_time: 60s, expr: 'round(<Turn lateness, p99>, 0.01)', exp_samples: [value: 0.25] }
      - { eval_time: 60s, expr: '<Viewers>', exp_samples: [value: 2] }

      - { eval_time: 65s, expr: '<Centers>', exp_samples: [value: 0] }
      - { eval_time: 65s, expr: '<Superheroes>', exp_samples: [] }
      - { eval_time: 65s, expr: '<Turns per second>', exp_samples: [] }
      - { eval_time: 65s, expr: '<Backups safe>', exp_samples: [] }
      - { eval_time: 65s, expr: '<Turn lateness, p99>', exp_samples: [] }
      - { eval_time: 65s, expr: '<Viewers>', exp_samples: [] }

  - name: The last instance of an application dies, and then service discovery drops it
    interval: 5s
    input_series:
      - { series: 'up{job="$job"}', values: 1 0 stale }
    promql_expr_test:
      - { eval_time: 0s, expr: '<Instances>', exp_samples: [value: 1] }
      - { eval_time: 5s, expr: '<Instances>', exp_samples: [value: 0] }
      - { eval_time: 10s, expr: '<Instances>', exp_samples: [value: 0] }
