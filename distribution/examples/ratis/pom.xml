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
  <artifactId>consort-ratis</artifactId>
  <name>Consort :: Ratis</name>
  <description>Apache Ratis as a protocol</description>

  <properties>
    <!--
      Disables the optimizing JIT compiler in both tiers. One JVM runs several tests at once, and exits before the
      optimization would pay off.
    -->
    <test.tuning>-XX:TieredStopAtLevel=1</test.tuning>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
      <version>${ratis.version}</version>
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
      <artifactId>consort-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-processes</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-embedded</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <configuration>
          <!-- Ratis has no OSGi headers, so the bundle contains its classes, without its network libraries. They are in a folder, because a
               framework would copy nested jars to its cache. A plain JVM ignores them, and uses the dependencies above.
               There is no module descriptor, because Ratis splits packages between its jars. -->
          <bnd><![CDATA[
            Bundle-ClassPath: ., lib
            -removeheaders: Export-Package, Private-Package
            -includeresource: \
              lib/=@ratis-server-[0-9][0-9.]*.jar!/org/*, \
              lib/=@ratis-server-api-[0-9][0-9.]*.jar!/org/*, \
              lib/=@ratis-common-[0-9][0-9.]*.jar!/(org/*|*.properties|META-INF/NOTICE), \
              lib/=@ratis-proto-[0-9][0-9.]*.jar!/org/*, \
              lib/=@ratis-client-[0-9][0-9.]*.jar!/org/*, \
              lib/=@ratis-metrics-api-[0-9][0-9.]*.jar!/org/*, \
              lib/=@ratis-metrics-default-[0-9][0-9.]*.jar!/org/*, \
              lib/=@ratis-thirdparty-misc-[0-9][0-9.]*.jar!/(org/*/(com/*|io/netty/(util|buffer)/*)|META-INF/LICENSE*)
            Import-Package: org.consort.*, org.slf4j.*, javax.management.*, javax.net.*, sun.misc;resolution:=optional, !*
          ]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
