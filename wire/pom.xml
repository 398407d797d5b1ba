<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flotilla</groupId>
    <artifactId>flotilla</artifactId>
    <version>0.9.0</version>
  </parent>
  <artifactId>wire</artifactId>
  <name>Flotilla: wire</name>

  <properties>
    <forkCount>${test.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><classifier>test</classifier><scope>test</scope></dependency>
    <!-- The record formats of __consumer_offsets: its generated classes and definitions, nothing below them. -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The same for __share_group_state. -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The same for __transaction_state. -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-transaction-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Messages are generated: compile the generator first, run it over src/main/schema, then compile the rest. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>generator</id>
            <phase>generate-sources</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <includes><include>io/flotilla/wire/schema/**</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>messages</id>
            <phase>generate-sources</phase>
            <goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.flotilla.wire.schema.Generator</mainClass>
              <arguments>
                <argument>${project.basedir}/src/main/schema</argument>
                <argument>${project.build.directory}/generated-sources/messages</argument>
              </arguments>
              <sourceRoot>${project.build.directory}/generated-sources/messages</sourceRoot>
            </configuration>
          </execution>
          <execution>
            <id>test-messages</id>
            <phase>generate-test-sources</phase>
            <goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.flotilla.wire.schema.Generator</mainClass>
              <arguments>
                <argument>${project.basedir}/src/test/schema</argument>
                <argument>${project.build.directory}/generated-test-sources/messages</argument>
              </arguments>
              <testSourceRoot>${project.build.directory}/generated-test-sources/messages</testSourceRoot>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Test support that other modules share. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <!-- Maven resolves it even in builds that skip tests. -->
              <skip>false</skip>
              <includes>
                <include>io/flotilla/testing/**</include>
                <include>META-INF/services/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
