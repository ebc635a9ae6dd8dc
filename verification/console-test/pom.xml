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
  <artifactId>jangada-console-test</artifactId>
  <name>Jangada console test</name>
  <description>The web console in a browser</description>
  <properties>
    <release.skip>true</release.skip>
    <!-- Each test has many processes, and two more such modules run beside this one. -->
    <forkCount>1</forkCount>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Makes Maven build the program first, whose demo the tests start. They use none of its classes. -->
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>jangada-cli</artifactId>
      <type>pom</type>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <jangada.dist>${root.dir}/etcd/cli/${target.dir}/dist</jangada.dist>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- A build without tests has no test-jar. -->
    <profile>
      <id>certificate-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.jangada</groupId>
          <artifactId>jangada-network</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.jangada</groupId>
          <artifactId>jangada-harness</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
