# Workers for the pool `mails`. Put in your image, and create the secret first:
#   kubectl create secret generic ponos --from-literal=url=redis://redis:6379
apiVersion: apps/v1
kind: Deployment
metadata: {name: mails-worker}
spec:
  # There is no `replicas`: each `kubectl apply` would overwrite the number that KEDA has set.
  minReadySeconds: 10 # a release whose workers fail at their start does not replace the old one
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  selector: {matchLabels: {app: mails-worker}}
  template:
    metadata: {labels: {app: mails-worker}}
    spec:
      terminationGracePeriodSeconds: 80 # --grace, and 20 s to close
      containers:
        - name: worker
          image: registry.example/shop:1
          # Without a shell, so that SIGTERM reaches the worker.
          command: [ponos, worker, "tasks:app", --concurrency=8, --grace=60, "--metrics=0.0.0.0:9464"]
          env:
            - {name: PONOS_URL, valueFrom: {secretKeyRef: {name: ponos, key: url}}}
          ports:
            - {name: metrics, containerPort: 9464}
          startupProbe: {httpGet: {path: /metrics, port: metrics}, periodSeconds: 2, failureThreshold: 60}
          livenessProbe: {httpGet: {path: /metrics, port: metrics}, timeoutSeconds: 5, failureThreshold: 6}
          resources:
            requests: {cpu: 500m, memory: 256Mi}
