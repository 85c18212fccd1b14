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
  <artifactId>quorate-gateway</artifactId>
  <name>Quorate base of the gateways</name>
  <description>What the gateways for Redis and DynamoDB share: steps on linearizable keys, limits, TLS and metrics.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sdk</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-certificates</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-files</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
  </dependencies>
</project>
