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
  <artifactId>jangada-oldest</artifactId>
  <name>Jangada oldest</name>
  <description>Tests the libraries with the oldest versions of Java and of their dependencies</description>
  <properties>
    <release.skip>true</release.skip>
    <excludedGroups/>
    <!-- With the bytecode verifier, which other tests skip. -->
    <test.jvm>-ea -XX:TieredStopAtLevel=1 -XX:+UseSerialGC</test.jvm>
    <!-- The oldest versions. docs/library/versions.md lists them, and .ci/examples uses them too. -->
    <bcrypt.version>0.10.2</bcrypt.version>
    <bouncycastle.version>1.78.1</bouncycastle.version>
    <grpc.oldest>1.82.0</grpc.oldest>
    <gson.version>2.11.0</gson.version>
    <jctools.version>4.0.2</jctools.version>
    <junit.version>5.12.2</junit.version>
    <netty.version>4.1.135.Final</netty.version>
    <nimbus.version>9.37.3</nimbus.version>
    <prometheus.version>1.3.6</prometheus.version>
    <protobuf.version>3.25.5</protobuf.version>
    <rocksdb.version>8.8.1</rocksdb.version>
    <slf4j.version>1.7.36</slf4j.version>
    <snakeyaml.version>2.0</snakeyaml.version>
  </properties>
  <!-- The parts of gRPC that jetcd brings. Beside it, the others keep our version. -->
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-core</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf-lite</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.oldest}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-util</artifactId><version>${grpc.oldest}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-checker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-java17</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
