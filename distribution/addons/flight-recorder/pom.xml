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
  <artifactId>consort-flight-recorder</artifactId>
  <name>Consort :: Flight Recorder</name>
  <description>Records the events of groups with Java Flight Recorder</description>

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
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-junit</artifactId>
      <scope>test</scope>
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
-noimportjava: true
-noextraheaders: true
-reproducible: true
Import-Package: !org.jspecify.*, jdk.jfr;resolution:=optional, *
Consort-Holds: node
]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
