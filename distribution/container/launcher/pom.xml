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
  <artifactId>consort-launcher</artifactId>
  <name>Consort :: Launcher</name>
  <description>Launcher and command-line client</description>

  <dependencies>
    <!--
      Needed by the commands that run outside a container. The bundle's jar is on their class path, but not on a
      container's.
    -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-commands</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- 'consort doctor' needs the host to contact seeds at the group's security level. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-host</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Needed to read a group's configuration in the same way as a node. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-node</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.framework</artifactId>
      <exclusions>
        <!-- Annotations that are not needed at run time. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.log</artifactId>
      <exclusions>
        <!-- Annotations that are not needed at run time. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!--
      This API is on the container's class path only so that bundles can use it: shared-packages.txt exports its
      packages.
    -->
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <!-- Annotations that are not needed at run time. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.promise</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <!-- Annotations that are not needed at run time. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.function</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <!-- Annotations that are not needed at run time. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-driver</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- The doctor's tests use this protocol and this transport. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-ring</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-quorum</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-database</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-tcp</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
      <!--
        A container reads some of its files before it has any bundle, and the API is not on its class path. So this jar
        has a copy of the reader. These classes must not need other classes of the API to read a file.
      -->
      <resource>
        <directory>../../../api/${consort.target}/classes</directory>
        <includes>
          <include>org/consort/internal/ByteOrderMark.class</include>
          <include>org/consort/internal/InvisibleCharacters.class</include>
          <include>org/consort/internal/Quantities.class</include>
          <include>org/consort/internal/osgi/ConfigurationLine.class</include>
          <include>org/consort/internal/osgi/ConfigurationText.class</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive combine.self="override">
            <manifest>
              <mainClass>org.consort.launcher.Container</mainClass>
              <addDefaultEntries>false</addDefaultEntries>
              <!-- The assembly gives the jars in lib/ these names. -->
              <addClasspath>true</addClasspath>
              <classpathLayoutType>custom</classpathLayoutType>
              <customClasspathLayout>$${artifact.artifactId}.$${artifact.extension}</customClasspathLayout>
            </manifest>
            <manifestEntries>
              <!-- Agrona, which Aeron uses, accesses internal classes of the JDK. -->
              <Add-Exports>java.base/jdk.internal.misc</Add-Exports>
              <Implementation-Version>${project.version}</Implementation-Version>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
