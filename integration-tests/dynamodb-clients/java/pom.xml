<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <!-- Only names the jars for suite.sh. -->
  <groupId>example</groupId>
  <artifactId>dynamodb-clients</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId><version>2.61.10</version></dependency>
  </dependencies>
</project>
