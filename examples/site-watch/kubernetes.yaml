# Push the image of the Dockerfile to your registry, and put its name and tag into "image" below.
# The pods need a secret that leads to your PostgreSQL:
#   kubectl create secret generic site-watch-database --from-env-file=FILE
# FILE sets SPRING_DATASOURCE_URL, SPRING_DATASOURCE_USERNAME and SPRING_DATASOURCE_PASSWORD.
# A network policy must let these pods reach each other at port 5701.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: site-watch
spec:
  replicas: 3
  # An old pod stops only when a new one has joined the cluster
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  minReadySeconds: 10
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: site-watch
  template:
    metadata:
      labels: *labels
    spec:
      # 5 s for preStop, and 135 s for requests, then turns, the last save, and the move of the workers
      terminationGracePeriodSeconds: 140
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # Each worker lives in two pods, which should not fail together
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *labels
      containers:
        - name: site-watch
          image: site-watch
          imagePullPolicy: IfNotPresent
          # So that kubectl describe shows why a start was refused
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - name: http
              containerPort: 8080
          envFrom:
            - secretRef:
                name: site-watch-database
          # No CPU limit: a throttled instance looks frozen to the others
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 512Mi
          startupProbe:
            httpGet: &liveness
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: *liveness
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop:
              # Time to remove the pod from all load balancers. Dispatch drains by itself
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
---
# Only inside the cluster: the example has no login
apiVersion: v1
kind: Service
metadata:
  name: site-watch
spec:
  selector:
    app.kubernetes.io/name: site-watch
  ports:
    - port: 80
      targetPort: http
---
# Evictions, such as by kubectl drain, take one pod at a time
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: site-watch
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: site-watch
