<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.jangada</groupId>
    <artifactId>jangada-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>jangada-wal</artifactId>
  <name>Jangada wal</name>
  <description>Write-ahead log and snapshot files over a narrow Disk</description>
  <properties>
    <test.jvm>${test.jvm.computing}</test.jvm>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-raft</artifactId>
    </dependency>
  </dependencies>
</project>
