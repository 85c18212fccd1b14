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
  <artifactId>quorate-gateway-tests</artifactId>
  <name>Quorate tests of the gateways</name>
  <description>The tests of gateway, redis and dynamodb, in a module of their own so that no other waits for them.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-redis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-dynamodb</artifactId><scope>test</scope></dependency>
    <!-- For seeds and planted mistakes. -->
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The comparison with an emulator of DynamoDB, which integration-tests runs against real nodes. -->
          <execution>
            <id>comparison</id>
            <goals><goal>test-jar</goal></goals>
            <!-- Maven resolves this jar for other modules even in a build that compiles no tests. It may be empty then. -->
            <configuration>
              <skip>false</skip>
              <skipIfEmpty>false</skipIfEmpty>
              <includes><include>dev/quorate/dynamodb/comparison/**</include></includes>
              <excludes><exclude>**/*Test.class</exclude></excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
