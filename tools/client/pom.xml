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
  <artifactId>client</artifactId>
  <name>Flotilla: client</name>

  <dependencies>
    <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The scripted server and answers, for the command's tests. -->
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
                <include>io/flotilla/client/FakeKafka*</include>
                <include>io/flotilla/client/mirror/MirrorAnswers*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
