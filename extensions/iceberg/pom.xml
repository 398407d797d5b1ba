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
  <artifactId>iceberg</artifactId>
  <name>Flotilla: iceberg</name>

  <properties>
    <iceberg.version>1.12.0</iceberg.version>
    <!-- Iceberg is built with 1.17, whose copy of Jackson has known vulnerabilities. -->
    <parquet.version>1.18.2</parquet.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.flotilla</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>schemas</artifactId></dependency>
    <!-- Brings the AWS SDK for Iceberg's S3FileIO. -->
    <dependency><groupId>io.flotilla</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-core</artifactId><version>${iceberg.version}</version></dependency>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-bundled-guava</artifactId><version>${iceberg.version}</version></dependency>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-aws</artifactId><version>${iceberg.version}</version></dependency>
    <!-- Iceberg's SigV4 signing and Avro's container files use it without declaring it. -->
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version><scope>runtime</scope></dependency>
    <!-- Iceberg's AwsProperties does not load without it. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>kms</artifactId>
      <version>${aws.version}</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-parquet</artifactId><version>${iceberg.version}</version></dependency>
    <!-- Applies delete files. -->
    <dependency>
      <groupId>org.apache.iceberg</groupId>
      <artifactId>iceberg-data</artifactId>
      <version>${iceberg.version}</version>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.parquet</groupId>
      <artifactId>parquet-hadoop</artifactId>
      <version>${parquet.version}</version>
      <exclusions>
        <exclusion><groupId>commons-pool</groupId><artifactId>commons-pool</artifactId></exclusion>
        <exclusion><groupId>javax.annotation</groupId><artifactId>javax.annotation-api</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Iceberg would bring it in its own version of Parquet. -->
    <dependency><groupId>org.apache.parquet</groupId><artifactId>parquet-avro</artifactId><version>${parquet.version}</version><scope>runtime</scope></dependency>
    <!-- Only for the compiler: Parquet overloads its methods with Hadoop's types. -->
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-client-api</artifactId>
      <version>3.5.0</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>registry</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Iceberg's classes carry annotations whose jars it does not declare. -->
          <compilerArgs combine.children="append"><arg>-Xlint:-classfile</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Tests run without Hadoop, as brokers do. -->
          <classpathDependencyExcludes>org.apache.hadoop:hadoop-client-api</classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
