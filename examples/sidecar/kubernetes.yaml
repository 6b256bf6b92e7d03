# Three pods of an application, each with a sidecar. Put in both images, and create the secret first:
#   kubectl create secret generic ring --from-literal=secret="$(openssl rand -hex 32)"
apiVersion: v1
kind: ServiceAccount
metadata: {name: ring}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ring}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ring}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ring}
subjects:
  - {kind: ServiceAccount, name: ring}
---
apiVersion: v1
kind: Service
metadata: {name: ring}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {ring: shop}
  ports:
    - {name: ring, port: 7400}
    - {name: metrics, port: 7401}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: ring}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {ring: shop}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shop}
spec:
  serviceName: ring
  replicas: 3
  podManagementPolicy: Parallel # a pod may have to wait for the others before it is ready
  selector: {matchLabels: {ring: shop}}
  template:
    metadata: {labels: {ring: shop}}
    spec:
      serviceAccountName: ring
      terminationGracePeriodSeconds: 120 # for the application's end, and then leave_timeout
      containers:
        - name: shop
          image: registry.example/shop:1
          env:
            - {name: REDIS_URL, value: "redis://127.0.0.1:6379"}
      initContainers:
        - name: ponos
          image: registry.example/ponos:1
          restartPolicy: Always # a sidecar: it starts before the application, and ends after it
          args:
            - serve
            - ring://$(POD_IP):7400/shop?peers=k8s:ring=shop&id=$(POD)&zone=$(NODE)&max_memory=512Mi&leave_timeout=80s
            - --probes=$(POD_IP):7401
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: PONOS_SECRET, valueFrom: {secretKeyRef: {name: ring, key: secret}}}
          ports:
            - {name: ring, containerPort: 7400}
            - {name: metrics, containerPort: 7401}
          startupProbe: {httpGet: {path: /startedz, port: 7401}, periodSeconds: 1, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /livez, port: 7401}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, port: 7401}, periodSeconds: 2}
          resources:
            requests: {cpu: 250m, memory: 1Gi}
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
