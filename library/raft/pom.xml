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
  <artifactId>jangada-raft</artifactId>
  <name>Jangada raft</name>
  <description>The deterministic, I/O-free Raft core, RawNode and Node</description>
  <properties>
    <test.jvm>${test.jvm.computing}</test.jvm>
  </properties>

  <build>
    <plugins>
      <!-- Not part of the build, since it takes long; CONTRIBUTING.md has the command. -->
      <plugin>
        <groupId>org.pitest</groupId>
        <artifactId>pitest-maven</artifactId>
        <version>1.30.2</version>
        <dependencies>
          <dependency>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-junit5-plugin</artifactId>
            <version>1.2.3</version>
          </dependency>
        </dependencies>
        <configuration>
          <targetClasses>
            <param>io.jangada.raft.*</param>
          </targetClasses>
          <targetTests>
            <param>io.jangada.raft.*</param>
          </targetTests>
          <excludedTestClasses>
            <param>io.jangada.raft.explore.*</param>
            <param>io.jangada.raft.*OracleTest</param>
          </excludedTestClasses>
          <mutationThreshold>85</mutationThreshold>
          <threads>1</threads>
          <timeoutConstant>2000</timeoutConstant>
          <parseSurefireArgLine>false</parseSurefireArgLine>
          <outputFormats>
            <param>HTML</param>
            <param>CSV</param>
          </outputFormats>
          <timestampedReports>false</timestampedReports>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
