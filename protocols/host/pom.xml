<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.consort</groupId>
    <artifactId>consort</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>consort-host</artifactId>
  <name>Consort :: Host</name>
  <description>Group runtime: membership, state transfer, failure detection and storage</description>

  <properties>
    <forkCount>${critical.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-processes</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <configuration>
          <bnd combine.self="override"><![CDATA[
-noextraheaders: true
-reproducible: true
Import-Package: !org.jspecify.*, com.sun.management;resolution:=optional, javax.naming.*;resolution:=optional, *
# Not an API: only consort-node imports them.
-exportcontents: org.consort.host;org.consort.host.base.runtime;org.consort.host.kernel.modules;x-friends:=consort-node;-noimport:=true
-fixupmessages: "*private references*";restrict:=warning;is:=ignore
]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
