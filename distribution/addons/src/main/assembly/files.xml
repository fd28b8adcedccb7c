<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>files</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <!-- Before the node: APIs, models, and what they need as soon as a group is joined. -->
    <dependencySet>
      <outputDirectory>bundles/3</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <includes>
        <include>org.consort:consort-*-api</include>
        <include>org.consort:consort-features</include>
        <include>org.consort:consort-deployer</include>
      </includes>
    </dependencySet>
    <!-- All others start while the groups form. The command line has this folder on its class path. -->
    <dependencySet>
      <outputDirectory>bundles/7</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <includes>
        <include>org.consort:*</include>
      </includes>
      <excludes>
        <exclude>org.consort:consort-*-api</exclude>
        <exclude>org.consort:consort-features</exclude>
        <exclude>org.consort:consort-deployer</exclude>
        <exclude>org.consort:consort-webconsole</exclude>
      </excludes>
    </dependencySet>
    <!-- No start level: installed if 'webconsole = true' is configured. -->
    <dependencySet>
      <outputDirectory>webconsole</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <includes>
        <include>org.consort:consort-webconsole</include>
        <include>org.apache.felix:org.apache.felix.webconsole*</include>
        <include>org.apache.felix:org.apache.felix.inventory</include>
        <include>org.owasp.encoder:encoder</include>
      </includes>
    </dependencySet>
  </dependencySets>
</assembly>
