<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flotilla</groupId>
    <artifactId>flotilla</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>flotilla-testkit</artifactId>
  <name>Flotilla: testkit</name>
  <description>Real brokers in a test's JVM, with faults on request.</description>

  <dependencies>
    <dependency><groupId>io.flotilla</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>registry</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-logging-back-end-and-no-client</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>Users of the test kit choose their own logging back end, Kafka client, JUnit and Testcontainers.</message>
                  <excludes>
                    <exclude>ch.qos.logback</exclude>
                    <exclude>org.apache.logging.log4j</exclude>
                    <exclude>org.slf4j</exclude>
                    <exclude>org.apache.kafka</exclude>
                    <exclude>org.junit.*</exclude>
                    <exclude>org.testcontainers</exclude>
                  </excludes>
                  <includes>
                    <include>org.slf4j:slf4j-api</include>
                    <include>*:*:*:*:test</include>
                    <include>*:*:*:*:provided</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- As in the shaded jar, which has none of Netty's native libraries. -->
          <systemPropertyVariables>
            <io.netty.transport.noNative>true</io.netty.transport.noNative>
            <io.netty.handler.ssl.noOpenSsl>true</io.netty.handler.ssl.noOpenSsl>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build shades the shaded jar. -->
          <forceCreation>true</forceCreation>
        </configuration>
        <executions>
          <!-- For our own modules, which have the broker on their class path already. -->
          <execution>
            <id>unshaded</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>unshaded</classifier></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Frameworks pin library versions: Spring Boot 3 has Netty 4.1, and the broker needs 4.2. So the jar holds its own
           renamed copies. The compression codecs bind native code by class name and cannot be renamed. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <promoteTransitiveDependencies>true</promoteTransitiveDependencies>
              <keepDependenciesWithProvidedScope>false</keepDependenciesWithProvidedScope>
              <artifactSet>
                <excludes>
                  <exclude>org.slf4j:slf4j-api</exclude>
                  <exclude>org.jspecify:jspecify</exclude>
                  <exclude>at.yawk.lz4:lz4-java</exclude>
                  <exclude>com.github.luben:zstd-jni</exclude>
                  <exclude>org.xerial.snappy:snappy-java</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation><pattern>io.netty</pattern><shadedPattern>io.flotilla.shaded.io.netty</shadedPattern></relocation>
                <relocation><pattern>io.prometheus</pattern><shadedPattern>io.flotilla.shaded.io.prometheus</shadedPattern></relocation>
                <relocation><pattern>com.github.benmanes</pattern><shadedPattern>io.flotilla.shaded.com.github.benmanes</shadedPattern></relocation>
                <relocation><pattern>com.google</pattern><shadedPattern>io.flotilla.shaded.com.google</shadedPattern></relocation>
                <relocation><pattern>com.nimbusds</pattern><shadedPattern>io.flotilla.shaded.com.nimbusds</shadedPattern></relocation>
                <relocation><pattern>org.pcollections</pattern><shadedPattern>io.flotilla.shaded.org.pcollections</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml</pattern><shadedPattern>io.flotilla.shaded.com.fasterxml</shadedPattern></relocation>
                <relocation><pattern>org.apache.avro</pattern><shadedPattern>io.flotilla.shaded.org.apache.avro</shadedPattern></relocation>
                <relocation><pattern>com.squareup</pattern><shadedPattern>io.flotilla.shaded.com.squareup</shadedPattern></relocation>
                <relocation><pattern>com.networknt</pattern><shadedPattern>io.flotilla.shaded.com.networknt</shadedPattern></relocation>
                <relocation><pattern>com.ethlo</pattern><shadedPattern>io.flotilla.shaded.com.ethlo</shadedPattern></relocation>
                <relocation><pattern>okio.</pattern><shadedPattern>io.flotilla.shaded.okio.</shadedPattern></relocation>
                <relocation><pattern>kotlin.</pattern><shadedPattern>io.flotilla.shaded.kotlin.</shadedPattern></relocation>
              </relocations>
              <!-- Several modules may provide components. -->
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/*.kotlin_module</exclude>
                    <exclude>javax/annotation/**</exclude>
                    <exclude>org/intellij/**</exclude>
                    <exclude>org/jetbrains/**</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
