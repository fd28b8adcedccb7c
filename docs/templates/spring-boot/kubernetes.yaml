# Three instances of the sample, under the consistent contract: the group is on disk, a lock never has two holders,
# and no acknowledged write is lost. It needs three machines, and serves while two of them run. Before you apply this file:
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
      data: /var/lib/shop
      transports.tcp.bind: ${POD_IP}
      group:
        seeds: dns:shop-members:7800
        bootstrap.quorum: 3
        protocol: quorum
        quorum.storage: durable
        # The voters. The group is bootstrapped only when each of them has answered that it has no log.
        policy: static
        static.members: shop-0,shop-1,shop-2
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
kind: StatefulSet
metadata:
  name: shop
  labels: {app.kubernetes.io/name: shop}
spec:
  serviceName: shop-members
  # Further replicas serve without a vote. Before you scale to one or two, change the voters as the guide says.
  replicas: 3
  # No pod is ready before a majority runs.
  podManagementPolicy: Parallel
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
      # Each voter has its own machine, and its own zone if possible. Remove the first constraint on a smaller test cluster.
      topologySpreadConstraints:
        - maxSkew: 1
          minDomains: 3
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: shop}
            matchExpressions:
              - {key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"]}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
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
          # It fails if the member has ended unasked, but never because the group is blocked: a restart would not help.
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
            - {name: data, mountPath: /var/lib/shop}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /run/config/shop, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/shop, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: shop}}
        # Consort refuses a secret that all users can read.
        - {name: secrets, secret: {secretName: shop, defaultMode: 0440}}
  volumeClaimTemplates:
    # A vote belongs to this volume, which outlives its pod.
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
