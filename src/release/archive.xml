<?xml version="1.0" encoding="UTF-8"?>
<!-- The contents of the release archive. Every mode is explicit, so that it does not depend on the builder's umask. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>

  <files>
    <file>
      <source>src/release/aitta</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <!-- The class archive next to this jar is left out, because it works only with the JVM that created it. -->
    <file>
      <source>target/aitta.jar</source>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>target/aitta</source>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>src/release/README.txt</source>
      <filtered>true</filtered>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>README.md</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>LICENSE</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>target/aitta-client.jar</source>
      <destName>client/aitta-client-${project.version}.jar</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>target/aitta-client-sources.jar</source>
      <destName>client/aitta-client-${project.version}-sources.jar</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>target/aitta-client-javadoc.jar</source>
      <destName>client/aitta-client-${project.version}-javadoc.jar</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>src/release/aitta-client.pom</source>
      <destName>client/aitta-client-${project.version}.pom</destName>
      <filtered>true</filtered>
      <fileMode>0644</fileMode>
    </file>
  </files>

  <fileSets>
    <!-- Without entries of their own, these two directories would get their mode from the umask of the user who unpacks. -->
    <fileSet>
      <directory>src/release</directory>
      <outputDirectory>bin</outputDirectory>
      <excludes>
        <exclude>*/**</exclude>
      </excludes>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>src/release</directory>
      <outputDirectory>lib</outputDirectory>
      <excludes>
        <exclude>*/**</exclude>
      </excludes>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- The release profile generates the HTML pages, the completion script, the third-party notices and the SBOM here. -->
    <fileSet>
      <directory>target/release</directory>
      <outputDirectory>.</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- The Markdown pages and their images keep their paths, so that the links between them resolve. -->
    <fileSet>
      <directory>src</directory>
      <outputDirectory>src</outputDirectory>
      <includes>
        <include>site/markdown/**</include>
        <include>site/images/**</include>
        <include>site/scale/**</include>
      </includes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>src/clients</directory>
      <outputDirectory>client</outputDirectory>
      <excludes>
        <exclude>**/__pycache__/**</exclude>
        <exclude>**/node_modules/**</exclude>
        <exclude>*/.*/**</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>conf</directory>
      <!-- The build copies these options into the launcher, so editing an installed copy would have no effect. -->
      <excludes>
        <exclude>jvm.options</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- The other files in docker/ need an image, which is built from the source tree. -->
    <fileSet>
      <directory>docker/monitoring</directory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>

  <dependencySets>
    <!-- The licence and notice files that the libraries ship in their own jars. -->
    <dependencySet>
      <useProjectArtifact>false</useProjectArtifact>
      <outputDirectory>licenses/${artifact.artifactId}</outputDirectory>
      <unpack>true</unpack>
      <unpackOptions>
        <includes>
          <include>**/*LICENSE*</include>
          <include>**/*NOTICE*</include>
          <include>**/COPYING*</include>
        </includes>
      </unpackOptions>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </dependencySet>
  </dependencySets>
</assembly>
