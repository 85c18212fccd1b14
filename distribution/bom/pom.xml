<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: who imports this would get our versions of gRPC and protobuf with it. -->
  <groupId>dev.quorate</groupId>
  <artifactId>quorate-bom</artifactId>
  <version>1.5.0</version>
  <packaging>pom</packaging>
  <name>Quorate BOM</name>
  <description>The versions of Quorate's Java artifacts that belong together.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <properties>
    <own-project.phase>none</own-project.phase>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sdk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto-kv</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto-peer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Nothing to format here, but ./mvnw spotless:apply looks for the plugin in each module. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <!-- As in the parent of the other modules. -->
          <execution>
            <id>own-project</id>
            <phase>${own-project.phase}</phase>
            <goals><goal>deploy</goal></goals>
            <configuration>
              <altDeploymentRepository>quorate::file://${maven.multiModuleProjectDirectory}/target/repository</altDeploymentRepository>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full</id>
      <properties><own-project.phase>pre-integration-test</own-project.phase></properties>
    </profile>
    <profile>
      <id>soak</id>
      <properties><own-project.phase>pre-integration-test</own-project.phase></properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><own-project.phase>pre-integration-test</own-project.phase></properties>
    </profile>
  </profiles>
</project>
