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
  <artifactId>consort-etcd</artifactId>
  <name>Consort :: etcd front end</name>
  <description>Serves a table of the database to clients of etcd's v3 API, over gRPC and JSON</description>

  <properties>
    <grpc.version>1.85.1</grpc.version>
    <protobuf.version>4.36.2</protobuf.version>
    <!-- Keeps the optimizing JIT compiler enabled, because cryptography is slow without it. -->
    <test.tuning/>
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
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <version>${grpc.version}</version>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-handler-proxy</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf-lite</artifactId>
      <version>${grpc.version}</version>
      <exclusions>
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-javalite</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
      <version>${protobuf.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>2.15.0</version>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>
    <!-- gRPC needs these only at run time, but bnd embeds only what is on the class path of the compiler. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-core</artifactId>
      <version>${grpc.version}</version>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-util</artifactId>
      <version>${grpc.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
      <version>33.6.0-android</version>
    </dependency>
    <dependency>
      <groupId>io.perfmark</groupId>
      <artifactId>perfmark-api</artifactId>
      <version>0.27.0</version>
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
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.metatype.annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Needed only by the command that runs in the launcher. The bundle does not import the launcher's packages. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-launcher</artifactId>
      <scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-commands</artifactId>
      <scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-database</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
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
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <!-- The last version that runs on Maven 3.8. -->
        <version>3.10.3</version>
        <configuration>
          <protocVersion>${protobuf.version}</protocVersion>
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <configuration>
          <!--
            gRPC has no OSGi headers, so the bundle embeds gRPC and its libraries. Netty's core comes from the
            container. A plain JVM ignores the embedded copies, and uses the dependencies above.
          -->
          <bnd><![CDATA[
-includeresource: \
  lib/grpc-api.jar=grpc-api-[0-9][0-9.]*.jar;lib:=true, \
  lib/grpc-core.jar=grpc-core-[0-9][0-9.]*.jar;lib:=true, \
  lib/grpc-netty.jar=grpc-netty-[0-9][0-9.]*.jar;lib:=true, \
  lib/grpc-util.jar=grpc-util-[0-9][0-9.]*.jar;lib:=true, \
  lib/grpc-protobuf-lite.jar=grpc-protobuf-lite-[0-9][0-9.]*.jar;lib:=true, \
  lib/protobuf-java.jar=protobuf-java-[0-9][0-9.]*.jar;lib:=true, \
  lib/protobuf-java-util.jar=protobuf-java-util-[0-9][0-9.]*.jar;lib:=true, \
  lib/gson.jar=gson-[0-9][0-9.]*.jar;lib:=true, \
  lib/guava.jar=guava-[0-9][0-9.]*-android.jar;lib:=true, \
  lib/failureaccess.jar=failureaccess-[0-9][0-9.]*.jar;lib:=true, \
  lib/perfmark-api.jar=perfmark-api-[0-9][0-9.]*.jar;lib:=true, \
  lib/netty-codec-http.jar=netty-codec-http-[0-9][0-9.]*Final.jar;lib:=true, \
  lib/netty-codec-http2.jar=netty-codec-http2-[0-9][0-9.]*Final.jar;lib:=true
Import-Package: !org.consort.launcher.*, !org.consort.commands, org.consort.*, org.osgi.*, org.slf4j, javax.crypto.*, javax.naming.*, javax.net.*, javax.security.*, \
  io.netty.bootstrap, io.netty.buffer, io.netty.channel.*, io.netty.handler.codec, io.netty.handler.codec.base64, \
  io.netty.handler.logging, io.netty.handler.ssl.*, io.netty.handler.stream, io.netty.handler.timeout, io.netty.resolver, \
  io.netty.util.*, sun.misc;resolution:=optional, !*
]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
