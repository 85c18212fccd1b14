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
  <artifactId>quorate-simulation</artifactId>
  <name>Quorate simulation</name>

  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-fields</artifactId></dependency>
    <!-- For its package attempts, which needs only the JDK. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>quorate-sdk</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- src/test holds only fixtures for other modules. The tests of this module are in node/tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The clusters that node/tests and the tests of the server run step by step. -->
          <execution>
            <goals><goal>test-jar</goal></goals>
            <!-- Maven resolves this jar for other modules even in a build that compiles no tests. It may be empty then. -->
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
