# The simulated market. A desk at a real exchange does not need it.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: market }
spec:
  serviceName: market
  selector: { matchLabels: { app: market } }
  template:
    metadata:
      labels: { app: market }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: market
          image: tradeswarm
          # Without --quiet it would log the desk's key.
          args: [serve, /app/scenarios/desk/paper.yaml, --listen, "0.0.0.0:4700", --quiet]
          env:
            - name: TRADESWARM_SECRET
              valueFrom: { secretKeyRef: { name: tradeswarm, key: TRADESWARM_SECRET } }
          readinessProbe: { tcpSocket: { port: 4700 } }
          livenessProbe: { tcpSocket: { port: 4700 }, initialDelaySeconds: 30 }
          resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 2Gi } }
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
metadata: { name: market }
spec:
  selector: { app: market }
  ports: [{ port: 4700 }]
---
# A restarted market begins anew, so a drain waits until somebody deletes the pod.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: market }
spec:
  minAvailable: 1
  selector: { matchLabels: { app: market } }
