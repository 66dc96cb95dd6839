# Only centers may reach the cluster port: its certificate would let others guess the password offline
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dispatch
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: dispatch
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: http
    - ports:
        - port: cluster
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: dispatch
