# With one backup, only one center may be missing at a time. This limits evictions, such as by kubectl drain, but not rollouts
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dispatch
spec:
  maxUnavailable: 1
  # Not AlwaysAllow: a center that is not ready may hold the only copy of a hero
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: dispatch
