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
  <artifactId>kafka-tests</artifactId>
  <name>Flotilla: kafka-tests</name>
  <description>Runs Apache Kafka's client and Streams integration tests against Flotilla. Only the profile "full" includes it.</description>

  <properties>
    <!-- The newest release whose integration tests are published as jars. They run on the libraries of kafka.version. -->
    <kafka-tests.version>4.3.1</kafka-tests.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.flotilla</groupId><artifactId>broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>flotilla-testkit</artifactId><classifier>unshaded</classifier><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <!-- The exclusions keep the libraries of the tests' own release off the class path. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients-integration-tests</artifactId><version>${kafka-tests.version}</version><classifier>test</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-integration-tests</artifactId><version>${kafka-tests.version}</version><classifier>test</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka-tests.version}</version><classifier>test</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- What those tests need; their poms do not list it. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-test-common-runtime</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version><classifier>test</classifier><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.hamcrest</groupId><artifactId>hamcrest</artifactId><version>3.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-suite</artifactId><scope>test</scope></dependency>
    <!-- Kafka's test kit makes a certificate for every cluster. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.87</version><scope>test</scope></dependency>
    <!-- Stands in for the classes of Kafka's broker, never for ours. -->
    <dependency><groupId>org.mockito</groupId><artifactId>mockito-core</artifactId><version>5.25.0</version><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Most of these tests wait; the optimizing compiler would take their CPU. -->
          <argLine>-Xmx2g -XX:TieredStopAtLevel=1 ${test.access} -XX:+EnableDynamicAgentLoading</argLine>
          <dependenciesToScan>
            <dependency>org.apache.kafka:kafka-clients-integration-tests</dependency>
          </dependenciesToScan>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Only orders the build: both modules' tests load the machine, so Maven must not run them at the same time. -->
    <profile>
      <id>after-itests</id>
      <activation><property><name>!test</name></property></activation>
      <dependencies>
        <dependency><groupId>io.flotilla</groupId><artifactId>itests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
