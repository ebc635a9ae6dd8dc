<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- Builds all examples with one command. It is not their parent: each works alone. -->
  <groupId>example</groupId>
  <artifactId>examples</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <modules>
    <module>flags</module>
    <module>coordinator</module>
    <module>sharded-store</module>
    <module>job-queue</module>
    <module>migration</module>
    <module>spring-web</module>
    <module>spring-webflux</module>
    <module>jetcd</module>
    <module>module-path</module>
    <module>raft-loop</module>
  </modules>
</project>
