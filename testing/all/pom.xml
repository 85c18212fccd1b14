<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate-test-totals</artifactId>
    <version>1.5.0</version>
    <relativePath>../totals/pom.xml</relativePath>
  </parent>
  <artifactId>quorate-all</artifactId>
  <packaging>pom</packaging>
  <name>Quorate with all modules</name>
  <description>Adds the modules that the quick build leaves out, and prints the totals after their tests.</description>

  <modules>
    <module>../../benchmarks</module>
    <module>../../distribution</module>
    <module>../../examples/ycsb</module>
    <module>../../integration-tests</module>
  </modules>

  <properties>
    <totals.phase>verify</totals.phase>
  </properties>

  <!-- It depends on the three others. -->
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-integration-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
  </dependencies>
</project>
