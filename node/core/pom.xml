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
  <artifactId>quorate-core</artifactId>
  <name>Quorate core</name>

  <dependencies>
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
          <!-- Contract suites and seeded generators, which the real and the simulated adapters share. -->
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
