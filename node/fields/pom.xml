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
  <artifactId>quorate-fields</artifactId>
  <name>Quorate fields</name>
  <description>Reads the indexed fields of JSON values, and encodes them in their order. The tests of this module are in node/tests.</description>

  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
  </dependencies>
</project>
