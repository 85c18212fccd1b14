<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>package</id>
  <formats><format>tar.gz</format></formats>
  <baseDirectory>quorate-${project.version}</baseDirectory>

  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
    </dependencySet>
  </dependencySets>

  <fileSets>
    <fileSet>
      <directory>..</directory>
      <outputDirectory>bin</outputDirectory>
      <includes><include>kvctl</include><include>kvnode</include></includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet><directory>../cli/src/main/launcher</directory><outputDirectory>lib</outputDirectory></fileSet>
    <fileSet><directory>src/main/launcher</directory><outputDirectory>lib</outputDirectory></fileSet>
    <fileSet><directory>../cli/target/package</directory><outputDirectory>lib</outputDirectory></fileSet>
    <fileSet><directory>../benchmarks/target/package</directory><outputDirectory>lib</outputDirectory></fileSet>
    <fileSet><directory>../node/server/target/package</directory><outputDirectory>lib</outputDirectory></fileSet>
    <fileSet><directory>../node/server/src/main/conf</directory><outputDirectory>conf</outputDirectory></fileSet>
    <fileSet><directory>../proto/src/main/proto</directory><outputDirectory>proto</outputDirectory></fileSet>
    <fileSet><directory>../deploy</directory><outputDirectory>deploy</outputDirectory></fileSet>
    <fileSet><directory>src/main/completion</directory><outputDirectory>completion</outputDirectory></fileSet>
    <fileSet>
      <directory>..</directory>
      <outputDirectory/>
      <includes><include>LICENSE</include><include>NOTICE</include></includes>
    </fileSet>
    <fileSet>
      <directory>target</directory>
      <outputDirectory/>
      <includes><include>sbom.json</include><include>THIRD-PARTY-LICENSES</include></includes>
    </fileSet>
  </fileSets>
</assembly>
