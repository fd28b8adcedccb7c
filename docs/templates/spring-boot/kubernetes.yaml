# Three instances of the sample, which heal without a human. Before you apply this file:
#   printf 'k1 = %s\n' "$(openssl rand -base64 32)" >group
#   kubectl create secret generic shop --from-file=group && rm group
# and set 'image' below to that of your registry. See docs/guide/spring.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop
  labels: {app.kubernetes.io/name: shop}
data:
  application.yaml: |
    consort:
      node.name: ${POD_NAME}
      transports.tcp.bind: ${POD_IP}
      group:
        seeds: dns:shop-members:7800
        found.quorum: 2
        unlisted.timeout.ms: 15000
        security: encrypted
        security.secrets: /run/secrets/shop/group
    management.endpoint.health.group.readiness.include: readinessState,consort
    # The sample has no authentication, so it does not expose the endpoint 'consort' here.
    management.endpoints.web.exposure.include: health,prometheus
    server.address: 0.0.0.0
---
# For the instances: it lists every pod that exists, ready or not.
apiVersion: v1
kind: Service
metadata:
  name: shop-members
  labels: {app.kubernetes.io/name: shop}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: shop}
  ports:
    - {name: group, port: 7800}
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: shop
  labels: {app.kubernetes.io/name: shop}
spec:
  selector: {app.kubernetes.io/name: shop}
  ports:
    - {name: http, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
  labels: {app.kubernetes.io/name: shop}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  labels: {app.kubernetes.io/name: shop}
spec:
  # Keep found.quorum above half of replicas + maxSurge.
  replicas: 3
  strategy:
    # The next pod stops only when the last new one has the data. With a surge, three new pods could
    # start an empty group while the only old one that is left is cut off.
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: shop}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shop}
    spec:
      # Spring waits up to 30 s for the leader's jobs, and as long for requests. Only then does the node leave its group.
      terminationGracePeriodSeconds: 75
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # The data is in memory, so it is lost with the last pod.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: shop}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: shop}
      containers:
        - name: shop
          image: registry.example/shop:1
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: SPRING_CONFIG_ADDITIONAL_LOCATION
              value: /run/config/shop/
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=50
          ports:
            - {name: http, containerPort: 8080}
            - {name: group, containerPort: 7800}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 90
          # It fails if the member has ended unasked, but never because the group is blocked: a restart would destroy the data.
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /run/config/shop, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/shop, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: shop}}
        # Consort refuses a secret that all users can read.
        - {name: secrets, secret: {secretName: shop, defaultMode: 0440}}
