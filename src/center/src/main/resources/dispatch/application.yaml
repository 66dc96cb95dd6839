# Fixed settings. DispatchProperties and CenterProperties have the settings for users.
dispatch:
  instance-name: ${dispatch.city:${CITY_NAME:}}
  port: ${PORT:}
  cluster.minimum-instances: ${dispatch.cluster.minimum-centers:}
  store:
    type: ${dispatch.store:}
    # Without any setting of CenterProperties.Store, Spring would try to make one of the value of DISPATCH_STORE
    accept-rules: false
    url: ${spring.datasource.url:}
    username: ${spring.datasource.username:}
    password: ${spring.datasource.password:}

spring:
  application.name: Dispatch
  main:
    banner-mode: "off"
    log-startup-info: false
  # Limits the wait for active requests. Hazelcast has its own limit for the migration of superheroes
  lifecycle.timeout-per-shutdown-phase: 3s
  # Always English: pushes are the same for all browsers
  web.locale: en
  web.locale-resolver: fixed
  messages.basename: dispatch/messages
  thymeleaf.prefix: classpath:/dispatch/templates/
  # URLs of scripts and styles contain a content hash, so browsers may cache them
  web.resources:
    static-locations: classpath:/dispatch/static/
    chain.strategy.content.enabled: true
    cache.cachecontrol.max-age: 365d
  # There are no aspects
  aop.auto: false
  # Only POST requests have forms
  mvc.formcontent.filter.enabled: false
  # The API rejects unknown fields, and its bodies are small
  jackson:
    factory.constraints.read.max-document-length: 8192
    read.strict-duplicate-detection: true
    deserialization:
      fail-on-unknown-properties: true
      fail-on-trailing-tokens: true
      accept-float-as-int: false
    mapper.allow-coercion-of-scalars: false
  # There are no file uploads
  servlet.multipart.enabled: false

server:
  # Only proxies in dispatch.trusted-proxies count; any other client could forge its host and address
  forward-headers-strategy: none
  # Browsers send the cookies of all programs on localhost
  max-http-request-header-size: 32KB
  tomcat:
    # Absolute ones would be wrong behind a proxy with TLS that is not trusted
    use-relative-redirects: true
    # A form with 500 selected names of 64 characters, each character encoded as 12 bytes
    max-http-form-post-size: 400KB
    max-swallow-size: 64KB
    max-parameter-count: 510
    # A client that sends or reads nothing for so long is disconnected
    connection-timeout: 10s
    # On a JDK without virtual threads, each slow client occupies one
    threads.max: 1000
  compression:
    enabled: true
    min-response-size: 1KB
    additional-mime-types: application/problem+json, image/svg+xml, text/vnd.turbo-stream.html

management:
  # Only the web layer adds entries
  auditevents.enabled: false
  # Not for the JSON library that only the API description uses
  endpoints.jackson2.isolated-object-mapper: false
  endpoints:
    web.exposure.include: health, info, metrics, prometheus, sbom, centers, shutdown, auditevents
  endpoint:
    shutdown.access: unrestricted
    health:
      # SecurityConfiguration identifies users who may see them
      show-details: when-authorized
      roles: DISPATCHER, VIEWER, MONITOR
      # Adds /livez and /readyz, which stay on the HTTP port when the actuator has another port or path
      probes.add-additional-paths: true
      group:
        liveness.include: livenessState
        readiness.include: readinessState, center
        # For alarms: whether heroes would survive a stop of all centers
        durability:
          include: store
          status:
            order: at-risk, up
            http-mapping.at-risk: 503
        # For alarms: whether this center has found the others that it expects
        cluster:
          include: others
          status:
            order: alone, up
            http-mapping.alone: 503
  # Only the health of the center itself
  health.defaults.enabled: false

# Explicit, because springdoc warns about the defaults
springdoc:
  api-docs.enabled: true
  swagger-ui.enabled: true

logging:
  pattern:
    console: "%clr(%d{HH:mm:ss.SSS}){faint} %clr(%5p) %clr(%-20.-20logger{0}){cyan} %msg%n"
  level:
    root: warn
    dev.dispatch: info
    # Logs the messages of Hazelcast's TcpIpJoiner, so it gets the root level
    dev.dispatch.grid.member.internals.ReachabilityJoiner: warn
    # These log what a center expects and handles, often with a stack trace. LOGGING_HIDDEN=warn shows it
    com.hazelcast.internal.server.tcp: ${logging.hidden:error} # each connection to a lost center; CenterLog logs one line
    com.hazelcast.spi.impl.operationservice: ${logging.hidden:error} # each operation at a lost center
    com.hazelcast.internal.partition.operation.PartitionStateOperation: ${logging.hidden:error} # updates that reach a joining center too early
    com.hazelcast.internal.partition.InternalPartitionService: ${logging.hidden:error} # the same
    com.hazelcast.internal.partition.operation.MigrationOperation: ${logging.hidden:error} # each migration to a center that is still rejoining
    com.hazelcast.internal.partition.operation.MigrationRequestOperation: ${logging.hidden:error} # the same
    com.hazelcast.internal.partition.impl.MigrationManagerImpl: ${logging.hidden:error} # each lost partition; LocalCenter logs one line
    com.hazelcast.spi.impl.eventservice.impl.operations.RegistrationOperation: ${logging.hidden:error} # a listener meets a join, and registers again
    com.hazelcast.map.impl.operation.MapClearExpiredOperation: ${logging.hidden:error} # expiry meets a migration, and runs again later
    com.hazelcast.internal.partition.PartitionServiceProxy: ${logging.hidden:error} # a center leaves while BackupSafety asks it
    com.hazelcast.internal.cluster.impl.MembershipManager: ${logging.hidden:error} # a center that left is suspected to be dead
    com.hazelcast.internal.cluster.ClusterService: ${logging.hidden:error} # the oldest center leaves, or a split heals; MembershipEvents logs one line
    com.hazelcast.internal.cluster.impl.operations.MergeClustersOp: ${logging.hidden:error} # a split heals
    com.hazelcast.internal.cluster.impl.MulticastService: ${logging.hidden:error} # each search without a network
    com.hazelcast.instance.impl.Node: ${logging.hidden:error} # other centers of this machine use the first ports
    dev.dispatch.center.web.ProblemDetailsHandler: ${logging.hidden:error} # each client that ends or stalls while it sends JSON
    org.springframework.web.socket.messaging.SubProtocolWebSocketHandler: ${logging.hidden:error} # each viewer that does not keep up
    org.springframework.boot.web.server.servlet.context: ${logging.hidden:error} # repeats the report of a failed start
    com.hazelcast.spi.impl.operationservice.impl.operations.PartitionIteratingOperation: ${logging.hidden:off} # a removed center asks
    com.hazelcast.internal.cluster.impl.operations.LockClusterStateOp: ${logging.hidden:off} # two centers try to heal the same split
    com.hazelcast.spi.impl.proxyservice.impl.operations.PostJoinProxyOperation: ${logging.hidden:off} # a center is stopped while it joins
    com.hazelcast.security: ${logging.hidden:off} # a cluster does not admit a center; MemberStarter logs one line
    org.springframework.web.servlet.PageNotFound: ${logging.hidden:off} # bad requests; the client gets the error
    org.springframework.web.socket.messaging.StompSubProtocolHandler: ${logging.hidden:off} # the same
    org.sqlite: ${logging.hidden:off} # its library cannot be loaded; Connections refuses the start in one line
