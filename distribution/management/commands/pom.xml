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
  <artifactId>consort-commands</artifactId>
  <name>Consort :: Commands</name>
  <description>Management operations for the shell, the command line and HTTP</description>

  <dependencies>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-monitoring</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>commons-cli</groupId>
      <artifactId>commons-cli</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.bundle</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.versioning</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.cm</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <configuration>
          <!-- The libraries are private, so that features can bring their own versions. -->
          <bnd><![CDATA[
-conditionalpackage: com.fasterxml.jackson.core.*, org.apache.commons.cli
-includeresource: \
  META-INF/jackson/=@jackson-core-[0-9.]*.jar!/META-INF/*(LICENSE|NOTICE);flatten:=true, \
  META-INF/commons-cli/=@commons-cli-[0-9.]*.jar!/META-INF/*.txt;flatten:=true
-dsannotations-options: norequirements
]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
