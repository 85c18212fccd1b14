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
  <artifactId>quorate-files</artifactId>
  <name>Quorate files</name>
  <description>Writes durable files, and reads what users name, for kvctl and the nodes.</description>
  <dependencies>
    <!-- Only YamlDocument needs it. -->
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><optional>true</optional></dependency>
  </dependencies>
</project>
