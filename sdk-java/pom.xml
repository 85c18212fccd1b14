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
  <artifactId>quorate-sdk</artifactId>
  <name>Quorate Java SDK</name>
  <description>A client for Quorate, a replicated key-value store.</description>
  <properties>
    <unshaded.phase>package</unshaded.phase>
    <shade.phase>package</shade.phase>
    <jar.anew>true</jar.anew>
  </properties>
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
          <forceCreation>${jar.anew}</forceCreation>
        </configuration>
        <executions>
          <!-- For sdk-java/tests. -->
          <execution>
            <id>unshaded</id>
            <phase>${unshaded.phase}</phase>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>unshaded</classifier>
              <outputDirectory>${project.build.directory}/unshaded</outputDirectory>
              <forceCreation>false</forceCreation>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The SDK gets a private copy of the messages. Stubs that a program generates have the same class names, but may be of another release or protoc. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>private-messages</id>
            <phase>${shade.phase}</phase>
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
    <!-- ./kvctl has no stubs of another release, so its first build saves the shading. -->
    <profile>
      <id>launcher</id>
      <properties>
        <unshaded.phase>none</unshaded.phase>
        <shade.phase>none</shade.phase>
        <!-- The launcher removes outdated jars itself. Running programs may have this one open while it adds the benchmarks. -->
        <jar.anew>false</jar.anew>
      </properties>
    </profile>
    <profile>
      <id>prebuilt</id>
      <properties>
        <shade.phase>none</shade.phase>
        <jar.anew>false</jar.anew>
      </properties>
    </profile>
    <profile>
      <id>release</id>
      <properties><unshaded.phase>none</unshaded.phase></properties>
    </profile>
  </profiles>
</project>
