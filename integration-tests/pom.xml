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
  <artifactId>quorate-integration-tests</artifactId>
  <name>Quorate integration tests</name>
  <properties>
    <selenium.version>4.53.0</selenium.version>
  </properties>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sdk</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- For DynoxideComparisonIT. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>quorate-gateway-tests</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For DocumentedCommandsIT, which reads the options of kvctl bench too. -->
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-benchmarks</artifactId><scope>test</scope></dependency>
    <!-- Built first, for OwnProjectIT. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>quorate-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <!-- Built first, and run by its own class path: nothing of YCSB comes onto that of the nodes. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>quorate-ycsb</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Built first, for the tests of the packages. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>quorate-distribution</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><scope>test</scope></dependency>
    <!-- For LivePageIT. The nodes get this class path too, so what a local browser does not need is left out. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- It downloads browsers. -->
        <exclusion><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-manager</artifactId></exclusion>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>net.bytebuddy</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.jetbrains</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.auto.service</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <repository>${maven.multiModuleProjectDirectory}</repository>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${it.forks}</forkCount>
          <!-- The same on every machine. The long classes of sdk and redis come early, so that none runs alone at the end. -->
          <runOrder>reversealphabetical</runOrder>
          <environmentVariables>
            <KVNODE_OPTS>${test.node.tuning}</KVNODE_OPTS>
            <GOGC>${test.go.gc}</GOGC>
            <NODE_OPTIONS>${test.nodejs.tuning}</NODE_OPTIONS>
            <!-- Python compiles the few modules that a test imports. pip would compile all that it installs. -->
            <PIP_COMPILE>0</PIP_COMPILE>
          </environmentVariables>
          <systemPropertyVariables>
            <!-- The server's and kvctl's are both on the class path. -->
            <slf4j.provider>ch.qos.logback.classic.spi.LogbackServiceProvider</slf4j.provider>
            <slf4j.internal.verbosity>WARN</slf4j.internal.verbosity>
            <repository>${maven.multiModuleProjectDirectory}</repository>
            <budgets>${budgets}</budgets>
            <test.quick.start>${test.quick.start}</test.quick.start>
            <grpc.oldest>${grpc.oldest}</grpc.oldest>
            <protobuf.oldest>${protobuf.oldest}</protobuf.oldest>
            <spring-boot.version>${spring-boot.version}</spring-boot.version>
            <local.repository>${settings.localRepository}</local.repository>
            <protoc>${settings.localRepository}/com/google/protobuf/protoc/${protobuf.version}</protoc>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <configuration><excludedGroups>alone</excludedGroups></configuration>
              </execution>
              <!-- These classes come last, when the others have built the SDKs and the former releases side by side. -->
              <execution>
                <id>alone</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <groups>alone</groups>
                  <forkCount>1</forkCount>
                  <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-alone.xml</summaryFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
