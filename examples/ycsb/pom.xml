<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>1.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-ycsb</artifactId>
  <name>Quorate YCSB binding</name>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sdk</artifactId></dependency>
    <dependency><groupId>site.ycsb</groupId><artifactId>core</artifactId></dependency>
    <!-- What YCSB's client cannot start without. -->
    <dependency><groupId>org.apache.htrace</groupId><artifactId>htrace-core4</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- For run.sh: jars where the build and the local repository have them, nothing copied. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>ycsb-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/ycsb.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
