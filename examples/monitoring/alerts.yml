# Alerts for Prometheus. docs/monitoring.md says what to do about each. Adjust the thresholds to your work.
# With last_over_time, a failed scrape neither resolves an alert nor restarts its timer.
groups:
  - name: ponos
    rules:
      - alert: PonosTasksWait
        expr: last_over_time(ponos_task_oldest_wait_seconds[5m]) > 300
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Tasks of {{ $labels.pool }}/{{ $labels.kind }} have waited for {{ $value | humanizeDuration }}"
      - alert: PonosNoWorker
        expr: last_over_time(ponos_tasks_blocked{cause=~"no_worker|worker_lost"}[1m])
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "No worker handles {{ $labels.pool }}/{{ $labels.kind }}"
      - alert: PonosTasksHang
        expr: last_over_time(ponos_tasks_hung[5m]) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} tasks of {{ $labels.pool }}/{{ $labels.kind }} run far longer than the others, without a sign of life"
      - alert: PonosTaskRunsLong
        expr: last_over_time(ponos_task_oldest_running_seconds[5m]) > 3600
        labels: {severity: ticket}
        annotations:
          summary: "A task of {{ $labels.pool }}/{{ $labels.kind }} has run for {{ $value | humanizeDuration }}"
      - alert: PonosWorkerStuck
        expr: last_over_time(ponos_workers_stuck[5m]) > 0 or last_over_time(ponos_group_blocked{cause="worker_stuck"}[1m])
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "A handler blocks the event loop of a process that works for {{ $labels.pool }}{{ $labels.stream }}"
      - alert: PonosDeadTasks
        expr: last_over_time(ponos_tasks{state=~"dead|parked"}[5m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} tasks of {{ $labels.pool }}/{{ $labels.kind }} are {{ $labels.state }}"
      - alert: PonosTasksFail
        expr: rate(ponos_task_failures_total[10m]) / rate(ponos_tasks_started_total[10m]) > 0.2
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the attempts of {{ $labels.pool }}/{{ $labels.kind }} fail"
      - alert: PonosWorkersCrash
        expr: changes(ponos_task_crashes_total[30m]) > 2
        labels: {severity: ticket}
        annotations:
          summary: "Workers die again and again while they run {{ $labels.pool }}/{{ $labels.kind }}"
      - alert: PonosPauseForgotten
        expr: >-
          last_over_time(ponos_limit_paused[5m]) == 1
          or last_over_time(ponos_schedule_paused[5m]) == 1
          or last_over_time(ponos_group_paused[5m]) == 1
        for: 4h
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.pool }}{{ $labels.stream }} {{ $labels.kind }}{{ $labels.schedule }}{{ $labels.group }} {{ $labels.tenant }}
            has been paused for 4 hours
      - alert: PonosScheduleMissed
        expr: increase(ponos_schedule_missed_total[1h]) > 0 or time() - ponos_schedule_next_timestamp_seconds > 300
        labels: {severity: ticket}
        annotations:
          summary: "The schedule {{ $labels.pool }}/{{ $labels.schedule }} has missed a run"
      - alert: PonosScheduleFails
        expr: last_over_time(ponos_schedule_last_failed[5m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "The last run of the schedule {{ $labels.pool }}/{{ $labels.schedule }} was given up"
      - alert: PonosGroupBehind
        expr: >-
          ponos_group_lag > 10000
          or ponos_group_oldest_wait_seconds > 300
          or (ponos_group_lag + ponos_group_pending > 0 and ponos_group_consumers == 0)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The group {{ $labels.stream }}/{{ $labels.group }} is behind, or has no consumer"
      - alert: PonosEventHangs
        expr: last_over_time(ponos_group_blocked{cause="hung"}[1m])
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "A handler of the group {{ $labels.stream }}/{{ $labels.group }} runs far longer than the others"
      - alert: PonosEventsFail
        expr: >-
          sum by (scope, stream, group) (increase(ponos_group_redelivered_total[5m])) > 0
          or max by (scope, stream, group) (last_over_time(ponos_group_blocked{cause="backoff"}[1m]))
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The group {{ $labels.stream }}/{{ $labels.group }} has events that fail again and again"
      - alert: PonosDeadEvents
        expr: sum by (scope, stream, group) (increase(ponos_group_dead_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The group {{ $labels.stream }}/{{ $labels.group }} has given up events"
      - alert: PonosDisconnected
        expr: ponos_client_up == 0 or ponos_map_stale == 1 or ponos_shards_unreachable > 0 or up{job="ponos"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is down, or does not reach its server"
      - alert: PonosPartMissing
        expr: last_over_time(ponos_part_missing[1m]) == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "A part of {{ $labels.pool }}{{ $labels.stream }} does not answer, or has lost its data. The other parts go on"
      # The clients count each loss. The counters of the server show only one that reaches back before the last scrape.
      - alert: PonosWritesLost
        expr: increase(ponos_losses_total[30m]) > 0 or resets(ponos_tasks_enqueued_total[30m]) > 0 or resets(ponos_stream_published_total[30m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.pool }}{{ $labels.stream }}{{ $labels.map }} has lost writes, or was deleted and created again"
      - alert: PonosRingStuck
        expr: ponos_ring_waiting_for > 0 or ponos_ring_serving == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The ring of {{ $labels.instance }} cannot go on without members that are silent"
