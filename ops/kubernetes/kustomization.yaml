# kubectl apply -k ops/kubernetes
# The pods wait for the Secret "tradeswarm": see docs/live/deployment.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: tradeswarm
resources: [namespace.yaml, market.yaml, desk.yaml, lease.yaml, broker.yaml]
images:
  # Set newName to where you have pushed the image.
  - { name: tradeswarm, newName: registry.example.com/tradeswarm, newTag: 0.5.0 }
