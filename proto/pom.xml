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
  <artifactId>quorate-proto</artifactId>
  <name>Quorate protocol</name>
  <description>All of quorate.*: quorate-proto-kv, quorate-proto-peer, and the Java classes for administration and backups.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto-kv</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto-peer</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <!-- Nearly all is generated code, which no check could ask us to mend. -->
              <compilerArgs combine.self="override"><arg>-nowarn</arg></compilerArgs>
              <proc>none</proc>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <sourceDirectories>
            <sourceDirectory>src/main/proto</sourceDirectory>
          </sourceDirectories>
        </configuration>
        <executions>
          <execution>
            <goals><goal>generate</goal></goals>
            <configuration>
              <includes>
                <include>quorate/admin/**</include>
                <include>quorate/backup/**</include>
              </includes>
              <plugins>
                <plugin kind="binary-maven">
                  <groupId>io.grpc</groupId>
                  <artifactId>protoc-gen-grpc-java</artifactId>
                  <version>${grpc.version}</version>
                  <options>@generated=omit</options>
                </plugin>
              </plugins>
            </configuration>
          </execution>
          <!-- What ProtoLintTest and ProtoCompatibilityTest read, comments and all. Apart from the sources, which a descriptor file would
               generate anew in every build. -->
          <execution>
            <id>descriptors</id>
            <phase>process-test-resources</phase>
            <goals><goal>generate</goal></goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <includes>
                <include>quorate/**</include>
              </includes>
              <incrementalCompilation>false</incrementalCompilation>
              <javaEnabled>false</javaEnabled>
              <failOnMissingTargets>false</failOnMissingTargets>
              <registerAsCompilationRoot>false</registerAsCompilationRoot>
              <outputDirectory>${project.build.directory}/descriptors</outputDirectory>
              <outputDescriptorFile>${project.build.directory}/quorate.binpb</outputDescriptorFile>
              <outputDescriptorIncludeImports>true</outputDescriptorIncludeImports>
              <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
              <outputDescriptorAttached>false</outputDescriptorAttached>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifestEntries><Automatic-Module-Name>quorate.proto</Automatic-Module-Name></manifestEntries></archive>
        </configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
