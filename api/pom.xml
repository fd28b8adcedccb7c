<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.consort</groupId>
    <artifactId>consort</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>consort-api</artifactId>
  <name>Consort :: API</name>
  <description>The types that users of Consort and writers of its modules compile against</description>

  <dependencies>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.versioning</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.bundle</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- Checks the links in Javadoc. -->
            <arg>-Xdoclint:reference/protected</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <!-- 'mvn -pl api javadoc:javadoc' generates the Javadoc of all public APIs. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <windowtitle>Consort ${project.version}</windowtitle>
          <doctitle>Consort ${project.version}</doctitle>
          <overview>${project.basedir}/src/main/javadoc/overview.html</overview>
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <notimestamp>true</notimestamp>
          <groups>
            <group>
              <title>For users</title>
              <packages>org.consort:org.consort.collectives*:org.consort.control*:org.consort.database*:org.consort.equilibrium*:org.consort.memory*:org.consort.scheduler*:org.consort.service*</packages>
            </group>
            <group>
              <title>For authors of protocols, transports and models</title>
              <packages>org.consort.spi*</packages>
            </group>
          </groups>
        </configuration>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-baseline-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
