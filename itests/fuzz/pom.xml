<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flotilla</groupId>
    <artifactId>flotilla</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>fuzz</artifactId>
  <name>Flotilla: fuzz</name>
  <description>Jazzer targets for Flotilla's own parsers. Only the profile "fuzz" includes it.</description>

  <properties>
    <fuzz.target>requests</fuzz.target>
    <fuzz.seconds>600</fuzz.seconds>
  </properties>

  <dependencies>
    <dependency><groupId>io.flotilla</groupId><artifactId>azure</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>schemas</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>iceberg</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.flotilla</groupId>
      <artifactId>cli</artifactId>
      <scope>test</scope>
      <!-- With a logger, the targets would log for every input. -->
      <exclusions><exclusion><groupId>ch.qos.logback</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <classpathScope>test</classpathScope>
          <workingDirectory>${project.build.directory}</workingDirectory>
        </configuration>
        <executions>
          <execution>
            <phase>test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>-Xmx256m -cp %classpath io.flotilla.fuzz.Fuzz seed ${fuzz.target} ${fuzz.seconds}</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
