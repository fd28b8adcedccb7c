<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.consort</groupId>
    <artifactId>consort</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>consort-node</artifactId>
  <name>Consort :: Node</name>
  <description>Runs a node in an OSGi container: groups from Config Admin, and modules from services</description>

  <dependencies>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-host</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.bundle</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.metatype</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.cm</artifactId>
      <scope>provided</scope>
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
# A second node in the same container would bootstrap the groups again, without their state.
Bundle-SymbolicName: consort-node;singleton:=true
Import-Package: !org.jspecify.*, org.osgi.service.metatype;resolution:=optional, *
DynamicImport-Package: org.osgi.service.metatype;version="[1.4,2)"
Provide-Capability: osgi.service;objectClass:List<String>="org.consort.Group,org.consort.Node,org.consort.internal.osgi.OpenGroup";effective:=active
]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
