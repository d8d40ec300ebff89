# Keeps the desk's lease. It needs no disk.
apiVersion: apps/v1
kind: Deployment
metadata: { name: lease }
spec:
  # Two of them at once would not know of each other.
  strategy: { type: Recreate }
  selector: { matchLabels: { app: lease } }
  template:
    metadata:
      labels: { app: lease }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: lease
          image: redis:7.2-alpine
          command: [redis-server, --save, "", --requirepass, $(REDIS_PASSWORD)]
          env:
            - name: REDIS_PASSWORD
              valueFrom: { secretKeyRef: { name: tradeswarm, key: REDIS_PASSWORD } }
          readinessProbe: { tcpSocket: { port: 6379 } }
          livenessProbe: { tcpSocket: { port: 6379 }, initialDelaySeconds: 30 }
          resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { memory: 512Mi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
---
apiVersion: v1
kind: Service
metadata: { name: lease }
spec:
  selector: { app: lease }
  ports: [{ port: 6379 }]
