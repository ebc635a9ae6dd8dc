<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.jangada</groupId>
    <artifactId>jangada-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
  </parent>
  <artifactId>jangada-integrations</artifactId>
  <packaging>pom</packaging>
  <name>Jangada integrations</name>
  <description>Small libraries that connect Jangada with other libraries</description>
  <modules>
    <module>micrometer</module>
    <module>opentelemetry</module>
    <module>spring-boot-starter</module>
    <module>kotlin</module>
  </modules>
  <properties>
    <!-- Only profiles build these modules, and each of them runs all tests. -->
    <groups/>
    <!-- The oldest versions that the integrations run with: those of Spring Boot 3.5. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <micrometer.version>1.15.12</micrometer.version>
    <opentelemetry.version>1.49.0</opentelemetry.version>
    <coroutines.version>1.8.1</coroutines.version>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-raftnode</artifactId>
    </dependency>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-testkit-raft</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
