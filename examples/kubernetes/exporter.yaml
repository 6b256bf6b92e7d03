# The metrics of what the server holds. They are there also while no worker runs.
# Have Prometheus scrape ponos-exporter:9464. Any image that has the command `ponos` will do.
apiVersion: apps/v1
kind: Deployment
metadata: {name: ponos-exporter}
spec:
  replicas: 1
  selector: {matchLabels: {app: ponos-exporter}}
  template:
    metadata: {labels: {app: ponos-exporter}}
    spec:
      containers:
        - name: exporter
          image: registry.example/shop:1
          command: [ponos, metrics, "--listen=0.0.0.0:9464"]
          env:
            - {name: PONOS_URL, valueFrom: {secretKeyRef: {name: ponos, key: url}}}
          ports:
            - {name: metrics, containerPort: 9464}
          # Not /metrics: each request for it scans the keys of the server.
          readinessProbe: {tcpSocket: {port: metrics}}
          resources:
            requests: {cpu: 50m, memory: 128Mi}
---
apiVersion: v1
kind: Service
metadata: {name: ponos-exporter}
spec:
  selector: {app: ponos-exporter}
  ports:
    - {name: metrics, port: 9464, targetPort: metrics}
