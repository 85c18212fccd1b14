<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>1.3.0</version>
  </parent>
  <artifactId>quorate-sdk</artifactId>
  <name>Quorate Java SDK</name>
  <description>A client for Quorate, a replicated key-value store.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto</artifactId></dependency>
    <!-- To compile only: programs get the version of quorate-proto, or bring their own. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.oldest}</version>
      <scope>provided</scope>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Only Codec.json needs it. -->
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-certificates</artifactId><scope>test</scope></dependency>
    <!-- For planted mistakes. -->
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <!-- Development tools show them to users of the SDK; a test compares them with what exceptions name. -->
        <configuration><parameters>true</parameters></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifestEntries><Automatic-Module-Name>quorate.sdk</Automatic-Module-Name></manifestEntries></archive>
          <!-- Otherwise a second build would shade the shaded jar, and keep its outdated messages. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <!-- The SDK gets a private copy of the messages. Stubs that a program generates have the same class names, but may be of another release or protoc. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>private-messages</id>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet><includes><include>dev.quorate:quorate-proto-kv</include></includes></artifactSet>
              <filters>
                <filter>
                  <artifact>dev.quorate:quorate-proto-kv</artifact>
                  <includes><include>**/*.class</include></includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>dev.quorate.proto.kv</pattern>
                  <shadedPattern>dev.quorate.shaded.proto.kv</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId></plugin>
    </plugins>
  </build>
  <profiles>
    <!-- ./kvctl has no stubs of another release, so its first build saves this step. -->
    <profile>
      <id>launcher</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <!-- The launcher removes outdated jars itself. Running programs may have this one open while it adds the benchmarks. -->
            <configuration><forceCreation>false</forceCreation></configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-shade-plugin</artifactId>
            <executions><execution><id>private-messages</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
