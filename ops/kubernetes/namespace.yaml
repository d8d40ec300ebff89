apiVersion: v1
kind: Namespace
metadata:
  name: tradeswarm
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
# Other namespaces reach only the metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: tradeswarm }
spec:
  podSelector: {}
  ingress:
    - from: [{ podSelector: {} }]
    - ports: [{ port: 9464 }]
