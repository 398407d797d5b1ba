<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>flotilla-junit-example</artifactId>
  <version>1.0</version>
  <description>Tests with Flotilla's test kit. Install the kit first; see docs/start/testkit.md.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Spring Boot chooses the versions of JUnit and kafka-clients. -->
    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-kafka.group>org.springframework.boot</spring-kafka.group>
    <spring-kafka.artifact>spring-boot-starter-kafka</spring-kafka.artifact>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.flotilla</groupId>
      <artifactId>flotilla-testkit</artifactId>
      <version>0.9.0</version>
      <scope>test</scope>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>${spring-kafka.group}</groupId>
      <artifactId>${spring-kafka.artifact}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The same tests on Spring Boot 3, which brings JUnit 5 and kafka-clients 3.9. -->
    <profile>
      <id>boot3</id>
      <properties>
        <spring-boot.version>3.5.16</spring-boot.version>
        <spring-kafka.group>org.springframework.kafka</spring-kafka.group>
        <spring-kafka.artifact>spring-kafka</spring-kafka.artifact>
      </properties>
    </profile>
  </profiles>
</project>
