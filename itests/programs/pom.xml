<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flotilla.programs</groupId>
  <artifactId>programs</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <description>
    Client programs whose libraries are too large for the tests' class path, or conflict with it. The main build does not include them:
    the test class Program builds them on first use, and each runs in its own JVM.
  </description>

  <modules>
    <module>connect</module>
    <module>flink</module>
    <module>kafka-2.8</module>
    <module>kafka-2.8-broker</module>
    <module>kafka-3.9</module>
    <module>kafka-4.3</module>
    <module>spark</module>
    <module>spark-iceberg</module>
    <module>spring</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.20</version></dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/../../target/programs/${project.artifactId}</directory>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration><outputFile>${project.build.directory}/libraries</outputFile></configuration>
      </plugin>
    </plugins>
  </build>
</project>
