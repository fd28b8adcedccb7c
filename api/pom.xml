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

  <properties>
    <spi.javadoc.phase>none</spi.javadoc.phase>
  </properties>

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
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- For PlainTextLogger. The modules that log bring SLF4J with them. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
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
        <!-- Two sites: javadoc:javadoc for applications, and javadoc:javadoc@spi for authors of modules. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <windowtitle>Consort ${project.version}</windowtitle>
          <doctitle>Consort ${project.version}</doctitle>
          <overview>${project.basedir}/src/main/javadoc/overview.html</overview>
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <notimestamp>true</notimestamp>
          <excludePackageNames>org.consort.spi:org.consort.spi.*:org.consort.internal:org.consort.internal.*</excludePackageNames>
        </configuration>
        <executions>
          <execution>
            <id>spi</id>
            <phase>${spi.javadoc.phase}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <windowtitle>Consort SPI ${project.version}</windowtitle>
              <doctitle>Consort SPI ${project.version}</doctitle>
              <overview>${project.basedir}/src/main/javadoc/spi.html</overview>
              <sourceFileIncludes>org/consort/spi/**/*.java</sourceFileIncludes>
              <!-- The javadoc of JDK 17 crashes on records that it reads from the source path. -->
              <disableSourcepathUsage>true</disableSourcepathUsage>
              <additionalDependencies>
                <dependency>
                  <groupId>org.consort</groupId>
                  <artifactId>consort-api</artifactId>
                  <version>${project.version}</version>
                </dependency>
              </additionalDependencies>
              <excludePackageNames>org.consort.internal</excludePackageNames>
              <outputDirectory>${project.build.directory}/reports/spi</outputDirectory>
              <classifier>spi-javadoc</classifier>
            </configuration>
          </execution>
        </executions>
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

  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <spi.javadoc.phase>package</spi.javadoc.phase>
      </properties>
    </profile>
  </profiles>
</project>
