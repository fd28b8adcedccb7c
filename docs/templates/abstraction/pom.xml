<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>counter</artifactId>
  <version>1.0.0</version>
  <name>A model of my own</name>

  <properties>
    <consort.version>0.1.0-SNAPSHOT</consort.version>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <!-- Provided by the container. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
      <version>${consort.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- For the command and the route. Also provided by the container. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-commands</artifactId>
      <version>${consort.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Annotations that bnd reads and writes into the jar as XML. -->
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <version>1.5.1</version>
      <scope>provided</scope>
    </dependency>
    <!-- The contract suite. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-testkit</artifactId>
      <version>${consort.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.4.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
      </plugin>
      <plugin>
        <!-- Makes the jar a bundle: reads the component annotations and computes what it imports. -->
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <version>7.3.0</version>
        <configuration>
          <bnd><![CDATA[
Bundle-SymbolicName: ${project.groupId}.${project.artifactId}
-exportcontents: com.example.counter;version=1.0.0
-noextraheaders: true
Import-Package: !org.jspecify.*, *
Provide-Capability: osgi.service;objectClass:List<String>="com.example.counter.Counter";effective:=active
]]></bnd>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>bnd-process</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.4.2</version>
        <configuration>
          <archive>
            <manifestFile>${project.build.outputDirectory}/META-INF/MANIFEST.MF</manifestFile>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
