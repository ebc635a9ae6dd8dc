<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.jangada</groupId>
    <artifactId>jangada-integrations</artifactId>
    <version>0.8.0-SNAPSHOT</version>
  </parent>
  <artifactId>jangada-micrometer</artifactId>
  <name>Jangada micrometer</name>
  <description>The measurements of a host and its groups, as meters of Micrometer</description>
  <properties>
    <module.name>io.jangada.micrometer</module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
    </dependency>
  </dependencies>
</project>
