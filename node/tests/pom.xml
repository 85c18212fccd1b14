<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate-node</artifactId>
    <version>1.5.0</version>
  </parent>
  <artifactId>quorate-node-tests</artifactId>
  <name>Quorate tests on virtual time</name>
  <description>The tests of core, the fields and the simulation. No module depends on this one, so none waits for them.</description>

  <properties>
    <!-- Runs with all seeds are long enough for the optimising compiler, which inlines as little as in a node, or it would take a third of the time.
         They allocate much and mind no pauses. Only Linux has huge pages. -->
    <long.run.tuning>-XX:+UseSerialGC -Xms768m -Xmn384m -XX:MaxInlineLevel=9 -XX:InlineSmallCode=1000 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</long.run.tuning>
  </properties>

  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-fields</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-simulation</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <!-- These tests cannot fail by being slow, so they take the time in which the others wait. On Linux, these priorities are nice values. -->
        <test.tuning>${long.run.tuning} -XX:-PrintWarnings -XX:ThreadPriorityPolicy=1 -XX:JavaPriority5_To_OSPriority=12 -XX:CompilerThreadPriority=12 -XX:VMThreadPriority=12</test.tuning>
      </properties>
    </profile>
    <profile>
      <id>soak</id>
      <properties><test.tuning>${long.run.tuning}</test.tuning></properties>
    </profile>
    <profile>
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><test.tuning>${long.run.tuning}</test.tuning></properties>
    </profile>
  </profiles>
</project>
