<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>1.5.0</version>
  </parent>
  <artifactId>quorate-benchmarks</artifactId>
  <name>Quorate benchmarks</name>
  <description>kvctl bench, and microbenchmarks of core and server.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-cli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId></dependency>
    <!-- For kvctl sim: the launcher runs kvctl with the class path of this module. -->
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-simulation</artifactId><scope>runtime</scope></dependency>
    <!-- For kvctl bench cassandra, which gets it with Cassandra itself: see cassandra/compare. -->
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>cassandra-driver-core</artifactId><classifier>shaded</classifier><scope>provided</scope></dependency>
    <!-- For the microbenchmarks only. -->
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-server</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>ch.qos.logback:logback-classic</classpathDependencyExcludes>
        </configuration>
      </plugin>
      <!-- The jar is installed with kvctl. The microbenchmarks run from target/classes. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <includes>
            <include>dev/quorate/benchmarks/**/*.class</include>
            <include>META-INF/LICENSE</include>
            <include>META-INF/NOTICE</include>
          </includes>
          <excludes><exclude>dev/quorate/benchmarks/micro/**</exclude></excludes>
        </configuration>
      </plugin>
      <!-- Jars where the build and the local repository have them, nothing copied. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/kvctl-tools.classpath</outputFile>
            </configuration>
          </execution>
          <!-- The same for an installed package, which has them all in one folder. -->
          <execution>
            <id>package-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <prefix>.</prefix>
              <outputFile>${project.build.directory}/package/kvctl-tools.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>microbenchmarks-class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <excludeArtifactIds>slf4j-nop</excludeArtifactIds>
              <outputFile>${project.build.directory}/benchmarks.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- kvctl needs neither the microbenchmarks nor the code that JMH generates for them. -->
    <profile>
      <id>launcher</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <includes><include>dev/quorate/benchmarks/**/*.java</include></includes>
              <excludes><exclude>dev/quorate/benchmarks/micro/**</exclude></excludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
