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
  <artifactId>quorate-dynamodb</artifactId>
  <name>Quorate gateway for DynamoDB clients</name>
  <description>kvctl dynamodb: serves the API of DynamoDB, as a client of the Java SDK.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-gateway</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto</artifactId></dependency>
    <!-- For the ordered encoding of numbers, which needs nothing of core. -->
    <dependency>
      <groupId>dev.quorate</groupId>
      <artifactId>quorate-fields</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>
</project>
