<?xml version="1.0" encoding="UTF-8"?>
<!-- No feature configures a group: with a default one, every new node would bootstrap a group of its own. -->
<!-- Karaf reads a bare version of a dependency as "at least", and so would keep the newer bundles in a rollback. -->
<features name="consort-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <feature name="consort" version="${project.version}" description="The host, the ring and quorum protocols, TCP, all models and the objects">
    <feature>scr</feature>
    <bundle>mvn:io.netty/netty-common/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-buffer/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-resolver/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-transport/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-codec-base/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-handler/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-transport-native-unix-common/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-transport-classes-epoll/${netty.version}</bundle>
    <bundle>mvn:io.netty/netty-transport-native-epoll/${netty.version}/jar/linux-x86_64</bundle>
    <bundle>mvn:org.consort/consort-api/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-host/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-ring/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-quorum/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-links/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-tcp/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-models/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-collectives/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-control/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-database/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-equilibrium/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-features-api/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-features/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-memory/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-services/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-objects/${project.version}</bundle>
    <!-- The node starts after the modules that its groups need, and stops before them. -->
    <bundle start-level="81">mvn:org.consort/consort-node/${project.version}</bundle>
  </feature>

  <feature name="consort-aeron" version="${project.version}" description="The UDP transport">
    <feature version="[${project.version},${project.version}]">consort</feature>
    <bundle>mvn:org.consort/consort-aeron/${project.version}/jar/libraries</bundle>
    <bundle>mvn:org.consort/consort-aeron/${project.version}</bundle>
  </feature>

  <feature name="consort-commands" version="${project.version}" description="The shell commands">
    <feature version="[${project.version},${project.version}]">consort</feature>
    <!-- Without a rule, Karaf lets every user run a command. -->
    <config name="org.apache.karaf.command.acl.consort">
      * = admin
      help = admin, viewer
      status = admin, viewer
    </config>
    <bundle>mvn:org.consort/consort-monitoring/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-commands/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-shell/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-features-commands/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-standby/${project.version}</bundle>
  </feature>

  <feature name="consort-console" version="${project.version}" description="The health probes, the metrics, the console and the HTTP API">
    <feature version="[${project.version},${project.version}]">consort-commands</feature>
    <config name="org.consort.http">
      host = 127.0.0.1
      port = 7880
    </config>
    <bundle>mvn:org.apache.felix/org.apache.felix.http.servlet-api/6.1.0</bundle>
    <bundle>mvn:org.apache.felix/org.apache.felix.healthcheck.api/2.0.4</bundle>
    <bundle>mvn:com.google.code.findbugs/jsr305/3.0.2</bundle>
    <bundle>mvn:io.prometheus/prometheus-metrics-config/${prometheus.version}</bundle>
    <bundle>mvn:io.prometheus/prometheus-metrics-model/${prometheus.version}</bundle>
    <bundle>mvn:io.prometheus/prometheus-metrics-exposition-textformats/${prometheus.version}</bundle>
    <!-- Starts before Felix HTTP, which would otherwise open a port of its own. -->
    <bundle start-level="79">mvn:org.consort/consort-http/${project.version}</bundle>
    <bundle>mvn:org.apache.felix/org.apache.felix.http.jetty12/2.0.12</bundle>
    <bundle>mvn:org.consort/consort-console/${project.version}</bundle>
    <bundle>mvn:org.consort/consort-metrics/${project.version}</bundle>
  </feature>

  <feature name="consort-config" version="${project.version}" description="Configurations and events that all members share">
    <feature version="[${project.version},${project.version}]">consort-commands</feature>
    <!-- Starts before the applications, so that they get the group's last version, and not the node's old file. -->
    <bundle start-level="50">mvn:org.consort/consort-config/${project.version}</bundle>
  </feature>

  <feature name="consort-etcd" version="${project.version}" description="The server for etcd clients">
    <feature version="[${project.version},${project.version}]">consort</feature>
    <bundle>mvn:org.consort/consort-etcd/${project.version}</bundle>
  </feature>

  <feature name="consort-ratis" version="${project.version}" description="Apache Ratis as a protocol">
    <feature version="[${project.version},${project.version}]">consort</feature>
    <bundle>mvn:org.consort/consort-ratis/${project.version}</bundle>
  </feature>
</features>
