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
  <artifactId>consort-containers</artifactId>
  <name>Consort :: Container tests</name>
  <description>The assembled distribution, in one process and in several</description>

  <properties>
    <!-- Nobody builds upon it. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <consort.target>target</consort.target>
    <!-- In both tiers: each framework in the test's JVM has classes of its own, and lives for a few seconds. -->
    <test.tuning>-XX:TieredStopAtLevel=1</test.tuning>
  </properties>

  <dependencies>
    <!-- Only for its place in the build: the tests run what it assembled. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-distribution</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-osgi</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- What the tests' own bundle is compiled against. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.cm</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.healthcheck.api</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The class path of a container. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Built before, for a project from outside that depends on them. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-views</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The class path of members without a container, which the tests of network faults start. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-ring</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-tcp</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-aeron</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-database</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-services</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-features</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-memory</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-control</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-equilibrium</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-collectives</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Reads the files for Kubernetes. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The load under which a group changes to the new protocol. -->
    <dependency>
      <groupId>org.consort</groupId>
      <artifactId>consort-demo</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The bundles of docs/templates/feature, so that the tutorial finds them in the local repository. -->
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.eventadmin</artifactId>
      <version>1.6.4</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.healthcheck.core</artifactId>
      <version>2.3.0</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Stock Felix. -->
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.main</artifactId>
      <version>7.0.5</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the console, in a browser. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>4.53.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Tests alone: there is nothing to put into a jar. -->
            <id>default-jar</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- After packaging: 'mvn test' has no distribution yet. -->
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
        <configuration>
          <!--
            The export is what the launcher's manifest says to a container's own JVM. Each collection clears soft references, because the JDK
            keeps one to the class it linked last, and LeakCheck would take that for a leak.
          -->
          <argLine>@{argLine} ${test.flags} --add-exports java.base/jdk.internal.misc=ALL-UNNAMED -XX:SoftRefLRUPolicyMSPerMB=0</argLine>
          <environmentVariables>
            <!-- The same for containers in other processes. SmokeTest and DemoTest use the script's own options. -->
            <CONSORT_OPTS>${test.tuning}</CONSORT_OPTS>
          </environmentVariables>
          <systemPropertyVariables>
            <!-- For the project from outside: which Maven builds it, and where that finds what this build has found. -->
            <consort.maven.home>${maven.home}</consort.maven.home>
            <consort.maven.repository>${settings.localRepository}</consort.maven.repository>
            <consort.osgi>${project.basedir}/../../distribution/osgi/${consort.target}/consort-osgi</consort.osgi>
            <consort.version>${project.version}</consort.version>
            <consort.distribution>${project.basedir}/../../distribution/${consort.target}/consort-${project.version}</consort.distribution>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For '.ci/outside features', together with -Dquick: runs only the tests with the tag 'outside'. -->
      <id>features</id>
      <properties>
        <maven.test.skip>false</maven.test.skip>
        <forkCount>1</forkCount>
        <groups>outside</groups>
        <excludedGroups/>
        <consort.target>target/quick</consort.target>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>test-compile</phase>
                <configuration>
                  <compilerArgs combine.self="override"/>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <!-- The bundles of ThirdPartyFeatures. They are not dependencies, because most come in two versions. -->
                <id>third-party</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.basedir}/target/third-party</outputDirectory>
                  <artifactItems>
                    <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.coordinator</artifactId><version>1.0.2</version></artifactItem>
                    <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.dependencymanager</artifactId><version>4.6.0</version></artifactItem>
                    <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.dependencymanager</artifactId><version>4.6.1</version></artifactItem>
                    <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.eventadmin</artifactId><version>1.6.2</version></artifactItem>
                    <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.eventadmin</artifactId><version>1.6.4</version></artifactItem>
                    <artifactItem><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.shell</artifactId><version>1.4.3</version></artifactItem>
                    <artifactItem><groupId>org.apache.karaf.jdbc</groupId><artifactId>org.apache.karaf.jdbc.core</artifactId><version>4.4.9</version></artifactItem>
                    <artifactItem><groupId>org.apache.karaf.jdbc</groupId><artifactId>org.apache.karaf.jdbc.core</artifactId><version>4.4.10</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.classloader</artifactId><version>1.4.2</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.classloader</artifactId><version>1.4.4</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.compiler</artifactId><version>2.3.6</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.compiler</artifactId><version>2.4.0</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.osgi</artifactId><version>2.4.0</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.osgi</artifactId><version>2.4.2</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.threads</artifactId><version>3.2.4</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.commons.threads</artifactId><version>3.2.6</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.discovery.api</artifactId><version>1.0.2</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.discovery.api</artifactId><version>1.0.4</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.settings</artifactId><version>1.3.10</version></artifactItem>
                    <artifactItem><groupId>org.apache.sling</groupId><artifactId>org.apache.sling.settings</artifactId><version>1.4.2</version></artifactItem>
                    <artifactItem><groupId>org.osgi</groupId><artifactId>org.osgi.service.jdbc</artifactId><version>1.1.0</version></artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
