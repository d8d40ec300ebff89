# One desk on two nodes: either pod leads, and the other is its standby.
# Each start trades the scenario and code that the desk has kept, and says if the image's differ. To trade those, run
#   kubectl -n tradeswarm exec POD -- tradeswarm adopt /app/scenarios/desk/paper.yaml
# for desk-0 and desk-1, and then: kubectl -n tradeswarm rollout restart statefulset desk
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: desk }
spec:
  serviceName: desk
  replicas: 2
  # The first start needs both.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector: { matchLabels: { app: desk } }
  template:
    metadata:
      labels: { app: desk }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9464" }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # The watcher looks at the desk's process.
      shareProcessNamespace: true
      # A takeover needs the lease, so that must not be lost with the leader's node.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchExpressions: [{ key: app, operator: In, values: [desk, lease] }] }
      initContainers:
        # A sidecar: it starts before the desk, and stops after it.
        - name: watcher
          image: tradeswarm
          restartPolicy: Always
          args: [watch, --desk, desks/alpha, --ends-process]
          resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 1Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      containers:
        - name: desk
          image: tradeswarm
          command: [sh, -c, 'exec tradeswarm "$@" --peer "desk-$((1 - POD_INDEX)).desk:4710"', sh]
          args:
            - live
            - /app/scenarios/desk/paper.yaml
            - --confirm=alpha
            - --kept-code
            - --venue=market:4700
            - --listen=0.0.0.0:4710
            - --metrics=0.0.0.0:9464
            - --no-dashboard
          env:
            - name: TRADESWARM_KEY
              valueFrom: { secretKeyRef: { name: tradeswarm, key: TRADESWARM_KEY } }
            - name: TRADESWARM_PAIR_SECRET
              valueFrom: { secretKeyRef: { name: tradeswarm, key: TRADESWARM_PAIR_SECRET } }
            - name: REDIS_PASSWORD
              valueFrom: { secretKeyRef: { name: tradeswarm, key: REDIS_PASSWORD } }
            - name: NATS_PASSWORD
              valueFrom: { secretKeyRef: { name: tradeswarm, key: NATS_PASSWORD } }
            - { name: TRADESWARM_LEASE, value: "redis://:$(REDIS_PASSWORD)@lease:6379" }
            - { name: TRADESWARM_BUS, value: "nats://desk:$(NATS_PASSWORD)@broker:4222" }
            - name: POD_INDEX
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
          ports: [{ name: metrics, containerPort: 9464 }]
          startupProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /healthz, port: metrics }, timeoutSeconds: 5 }
          readinessProbe: { httpGet: { path: /readyz, port: metrics }, periodSeconds: 2, successThreshold: 3 }
          # A CPU limit would pause it, and a pause can cost the lease.
          resources: { requests: { cpu: 500m, memory: 512Mi }, limits: { memory: 2Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      volumes: [{ name: tmp, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: desk }
spec:
  clusterIP: None
  # Neither is ready before they have found each other.
  publishNotReadyAddresses: true
  selector: { app: desk }
  ports: [{ name: pair, port: 4710 }, { name: metrics, port: 9464 }]
---
# The desk trades as long as two of leader, standby and lease are up.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: desk }
spec:
  minAvailable: 2
  selector: { matchExpressions: [{ key: app, operator: In, values: [desk, lease] }] }
