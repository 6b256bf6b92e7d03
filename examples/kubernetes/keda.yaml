# Scales the workers of the pool `mails` between 0 and 20. Put in the address of your Prometheus.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: mails-worker}
spec:
  scaleTargetRef: {name: mails-worker}
  minReplicaCount: 0
  maxReplicaCount: 20
  pollingInterval: 15
  cooldownPeriod: 300
  triggers:
    # The tasks that run, and those that wait only for a worker.
    - name: tasks
      type: prometheus
      metadata:
        serverAddress: http://prometheus.monitoring:9090
        threshold: "8" # the --concurrency of a worker
        ignoreNullValues: "false" # no data is an error, and not a reason to remove workers
        query: |
          sum(
            max by (kind, state) (ponos_tasks{pool="mails", state="running"})
            or max by (kind, cause) (ponos_tasks_blocked{pool="mails", cause=~"no_worker|busy"})
            or 0 * ponos_workers{pool="mails"}
          )
    # One worker if a schedule is due within three minutes, or a task has started in the last two.
    - name: one-worker
      type: prometheus
      metadata:
        serverAddress: http://prometheus.monitoring:9090
        threshold: "1"
        ignoreNullValues: "false"
        query: |
          max(
            ponos_schedule_next_timestamp_seconds{pool="mails"} < bool time() + 180
            or increase(ponos_tasks_started_total{pool="mails"}[2m]) > bool 0
            or 0 * ponos_workers{pool="mails"}
          )
