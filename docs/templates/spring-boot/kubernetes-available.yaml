# Three instances of the sample, under the available contract: the group is in memory, and continues with any one pod.
# A partition can give a lock two holders, and lose one side's writes. Before you apply this file:
#   printf 'k1 = %s\n' "$(openssl rand -base64 32)" >group
#   printf 'operator = %s\n' "$(openssl rand -hex 32)" >tokens
#   kubectl create secret generic shop --from-file=group --from-file=tokens && rm group tokens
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
      # The working directory is read-only. These files outlive a container, but not its pod.
      data: /tmp/shop
      transports.tcp.bind: ${POD_IP}
      group:
        seeds: dns:shop-members:7800
        bootstrap.quorum: 2
        policy: last-survivor
        security: encrypted
        security.secrets: /run/secrets/shop/group
      actuator.credentials: /run/secrets/shop/tokens
    # The probes are /livez and /readyz on the application's port.
    management.endpoint.health.probes.add-additional-paths: true
    # The Actuator shows the names of all locks without a token, so only 'kubectl port-forward' reaches it.
    management.server: {address: 127.0.0.1, port: 8081}
    management.endpoints.web.exposure.include: health,consort
    management.endpoint.consort.access: unrestricted
    server.address: 0.0.0.0
---
# For the instances: they have to find each other to become ready.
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
  # Keep bootstrap.quorum above half of this number.
  replicas: 3
  strategy:
    # An old pod stops only when a new one has the data.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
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
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            failureThreshold: 90
          # It fails if the member has ended unasked, but never because of other pods: a restart would destroy the data.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /readyz, port: http}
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
