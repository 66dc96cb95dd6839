# A StatefulSet because it starts and stops one pod at a time, and its pods have short names. Volumes are not needed.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dispatch
  labels:
    app.kubernetes.io/name: dispatch
spec:
  replicas: 3
  serviceName: dispatch-cluster
  # One pod at a time. A new center is ready only when all heroes have their backups, so the next one may stop
  updateStrategy:
    type: RollingUpdate
  # Longer than DNS entries are cached. A version that fails soon after its start also stops the rollout at the first pod
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: dispatch
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dispatch
    spec:
      # 5 s for preStop, and 60 s for the graceful shutdown
      terminationGracePeriodSeconds: 65
      # Centers use DNS, not the API server, so they need no service account token
      automountServiceAccountToken: false
      # Service links would set variables such as DISPATCH_PORT, which are settings of a center
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: dispatch
      containers:
        - name: center
          image: dispatch
          imagePullPolicy: IfNotPresent
          # So that kubectl describe shows why a start was refused
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - name: http
              containerPort: 4900
            - name: cluster
              containerPort: 5701
          env:
            - name: DISPATCH_ALLOWED_HOSTS
              value: dispatch
            - name: DISPATCH_CLUSTER_DISCOVERY
              value: kubernetes
            - name: DISPATCH_CLUSTER_MEMBERS
              value: dispatch-cluster
            # A stop by the page, the API or the actuator skips preStop. The readiness probe needs 6 s, and load balancers 5 s
            - name: DISPATCH_SHUTDOWN_DELAY
              value: 11s
            - name: DISPATCH_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: dispatch
                  key: password
            # The bearer token of Prometheus
            - name: DISPATCH_MONITORING_TOKEN
              valueFrom:
                secretKeyRef:
                  name: dispatch
                  key: monitoring-token
                  optional: true
            # A center refuses to start unless this secret has the url of a database, or the type none
            - name: DISPATCH_STORE
              valueFrom:
                secretKeyRef:
                  name: dispatch-store
                  key: type
                  optional: true
            - name: DISPATCH_STORE_URL
              valueFrom:
                secretKeyRef:
                  name: dispatch-store
                  key: url
                  optional: true
            - name: DISPATCH_STORE_USERNAME
              valueFrom:
                secretKeyRef:
                  name: dispatch-store
                  key: username
                  optional: true
            - name: DISPATCH_STORE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: dispatch-store
                  key: password
                  optional: true
          # No CPU limit: a throttled center looks frozen and is removed from the cluster after 5 s
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          startupProbe:
            periodSeconds: 1
            # A start can wait 65 s for DNS
            failureThreshold: 180
            httpGet: &live
              path: /livez
              port: http
              httpHeaders: &localhost
                - name: Host
                  value: localhost
          livenessProbe:
            httpGet: *live
            timeoutSeconds: 5
          readinessProbe:
            periodSeconds: 2
            timeoutSeconds: 2
            httpGet:
              path: /readyz
              port: http
              httpHeaders: *localhost
          lifecycle:
            preStop:
              # Time to remove the pod from all load balancers
              sleep:
                seconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
