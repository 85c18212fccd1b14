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
  <artifactId>quorate-redis</artifactId>
  <name>Quorate gateway for Redis clients</name>
  <description>kvctl redis: serves linearizable buckets to Redis clients, as a client of the Java SDK.</description>
  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-gateway</artifactId></dependency>
    <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51</artifactId></dependency>
    <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51-platform</artifactId><classifier>natives-desktop</classifier><scope>runtime</scope></dependency>
  </dependencies>
</project>
