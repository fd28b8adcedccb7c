<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>archive</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${folder}</directory>
      <outputDirectory>consort-osgi</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
