# See docs/cluster/kubernetes.md in the Pharos archive.

image:
  # Required. Build the archive's Dockerfile, and push the image to your registry.
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The broker groups. An upgrade drains a group that you remove, and copies topics and users to one that you add.
groups: [broker-a]

# Brokers in each group. With 3 or more, three name servers provide automatic failover. 1 runs one name server and one broker.
replicas: 3

# How long a terminating pod waits until its peers can do without it. After that time it stops anyway.
stopWaitSeconds: 3600

# The pods' addresses. They may register brokers and administer the cluster, so narrow the list and set auth.secret.
# If pods have public IPv6 addresses, as on EKS, add their range.
podNetworks: [10.0.0.0/8, 100.64.0.0/10, 172.16.0.0/12, 192.168.0.0/16, "fc00::/7"]

clusterDomain: cluster.local

# Replaces the pods' security context, which has the user and group 10001. On OpenShift, which assigns the user:
# {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
podSecurityContext: {}

# For all pods, including those of the jobs.
podAnnotations: {}
serviceAccountName: ""

spread:
  # Never puts two replicas of a group, or two name servers, on one node.
  separateNodes: true
  # DoNotSchedule requires an even spread over zones, and needs the zone label on every node.
  zones: ScheduleAnyway

broker:
  # The request and the limit. What the heap leaves holds network buffers and the page cache.
  memory: 4Gi
  heapPercent: 25
  cpu: "1"
  storage: 100Gi
  storageClass: ""
  javaOptions: ""
  # Further keys of docs/reference/configuration.md, such as flushDiskType: SYNC_FLUSH
  config: {}
  nodeSelector: {}
  tolerations: []

nameServer:
  memory: 1Gi
  heapPercent: 35
  cpu: 250m
  storage: 2Gi
  storageClass: ""
  javaOptions: ""
  config: {}
  nodeSelector: {}
  tolerations: []

auth:
  # Turns on access control. The Secret has the keys admin-secret, server-secret and users-key.
  secret: ""

tls:
  # Requires TLS on all ports of the servers but metrics. The Secret has the keys tls.crt, tls.key (PKCS#8) and ca.crt.
  secret: ""

tier:
  # Tiered storage, such as s3://BUCKET/PREFIX. Each group stores under URL/GROUP.
  url: ""
  # Whole URLs for single groups, such as one that has used a tier before: {broker-a: s3://BUCKET/OLD-PREFIX}
  groupUrls: {}
  # The Secret has the key credentials, an AWS credentials file with a default profile.
  secret: ""

mirror:
  # This release's region, if the same groups run in a release in a second one. See docs/operations/disaster-recovery.md.
  region: ""
  # True for the release that starts as the standby. Leave it after a switch.
  standby: false
  # The other release's name servers, each as HOST:PORT. podNetworks must include its pods.
  nameServers: []

grpc:
  # LoadBalancer or NodePort gives clients outside Kubernetes one address.
  serviceType: ClusterIP
  annotations: {}
  loadBalancerSourceRanges: []

http:
  # Serves the HTTP API on port 8082 of each broker, behind one Service. With auth.secret, clients must use TLS.
  enabled: false
  serviceType: ClusterIP
  annotations: {}
  loadBalancerSourceRanges: []

external:
  # Opens node ports for remoting clients and tools outside Kubernetes. They reach the nodes under this name or address.
  host: ""
  # The first of six node ports: three for the name servers, then three for their controllers.
  nameServerPort: 30876
  # For each group, the first of as many node ports as it has replicas.
  brokerPorts: {broker-a: 30911}

console:
  # Runs the console. The Secret has the key users, a file that 'pharos console add-user' writes.
  usersSecret: ""
  # Further DNS names under which browsers reach it.
  hosts: []
  # Lets the brokers' users log in, each with its own rights. It needs auth.secret, and runs the console too.
  clusterUsers: false
  # The path under which an ingress or a proxy serves it, such as /pharos.
  pathPrefix: ""
  # Single sign-on: a proxy authenticates people, and names them in a header.
  proxy:
    header: X-Forwarded-User
    # A container that runs the proxy in the console's pod, and passes requests to 127.0.0.1:8080. The Service exposes its port.
    container: {}
    port: 4180
    # Or the addresses of a proxy elsewhere. Every process at one of them can claim any name.
    addresses: []

push:
  # Runs 'pharos push'. The Secret has the key push.yaml, and the files that it names. Changes need no restart.
  secret: ""
  replicas: 2
  # Keep it above the longest timeout of a target.
  terminationGracePeriodSeconds: 60

apply:
  # The text of a file for 'pharos apply', which runs after each install and upgrade: --set-file apply.file=cluster.yaml
  file: ""
  # A Secret whose keys the file can refer to as {file: /etc/pharos/secrets/KEY}.
  secret: ""

drain:
  # Options of 'pharos drain' for a group that is removed.
  options: [--handover, --deadline, 30m]
