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
  <artifactId>jangada-raftnode</artifactId>
  <name>Jangada raftnode</name>
  <description>RaftNode and RaftHost: what an embedder takes</description>
  <properties>
    <forkCount>1C</forkCount>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-wal</artifactId>
    </dependency>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-network</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jctools</groupId>
      <artifactId>jctools-core</artifactId>
    </dependency>
  </dependencies>
</project>
