<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flotilla</groupId>
    <artifactId>flotilla</artifactId>
    <version>0.9.0</version>
  </parent>
  <artifactId>raft</artifactId>
  <name>Flotilla: raft</name>

  <dependencies>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
  </dependencies>
</project>
