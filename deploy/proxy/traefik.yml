# Traefik 3.7 in front of three centers, for its file provider
http:
  routers:
    dispatch: { rule: "Host(`dispatch.example`)", service: dispatch, tls: {} }
  services:
    dispatch:
      loadBalancer:
        sticky: { cookie: {} }
        healthCheck: { path: /readyz, interval: 2s }
        servers:
          - url: http://127.0.0.1:4900
          - url: http://127.0.0.1:4901
          - url: http://127.0.0.1:4902
