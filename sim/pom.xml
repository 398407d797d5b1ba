<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flotilla</groupId>
    <artifactId>flotilla</artifactId>
    <version>0.9.0</version>
  </parent>
  <artifactId>sim</artifactId>
  <name>Flotilla: sim</name>

  <dependencies>
    <dependency><groupId>io.flotilla</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>cli</artifactId></dependency>
    <!-- For the distribution: a broker finds these as services. -->
    <dependency><groupId>io.flotilla</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>azure</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>registry</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>iceberg</artifactId></dependency>
    <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Maven picks the nearest version of a library, which can be older than another shipped library needs. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>declared-versions</id>
            <goals><goal>enforce</goal></goals>
            <configuration><rules><requireUpperBoundDeps/></rules></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- As bin/flotilla runs the simulator: pauses do not matter in virtual time, throughput does. -->
          <argLine>@{test.agent} -Xmx1g -XX:+UseParallelGC ${test.pages} ${test.access} -Dio.netty.leakDetection.level=disabled</argLine>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <!-- No library of an older build may stay beside the new ones. Brokers that run from the files keep them: deleted
               is not overwritten. -->
          <execution>
            <id>old-distribution</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <skip>${packaging.skip}</skip>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.basedir}/../broker/target/flotilla-${project.version}</directory>
                </fileset>
                <fileset>
                  <directory>${project.build.directory}/licenses</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The distribution's libraries, for scanners. Maven skips this in offline mode; the archive then lacks bom.cdx.json. -->
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <id>bom</id>
            <phase>package</phase>
            <goals><goal>makeBom</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/licenses</outputDirectory>
              <outputName>bom.cdx</outputName>
              <outputFormat>json</outputFormat>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <skipAttach>true</skipAttach>
              <skip>${packaging.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- broker/target/flotilla-VERSION.tar.gz, and the same unpacked, from which bin/flotilla runs in a source checkout. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <outputDirectory>${project.basedir}/../broker/target</outputDirectory>
              <finalName>flotilla-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <skipAssembly>${packaging.skip}</skipAssembly>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <!-- Whoever builds it, the archive is the same. -->
              <overrideUid>0</overrideUid>
              <overrideGid>0</overrideGid>
              <overrideUserName>root</overrideUserName>
              <overrideGroupName>root</overrideGroupName>
              <descriptors>
                <descriptor>src/main/assembly/distribution.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- See the parent's profile of this name. -->
    <profile>
      <id>launcher</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions><execution><id>choose-packaging</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions><execution><id>bom</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <configuration><formats><format>dir</format></formats></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- One report from the tests of this module and of its direct dependencies. -->
    <profile>
      <id>coverage</id>
      <dependencies>
        <dependency><groupId>io.flotilla</groupId><artifactId>raft</artifactId></dependency>
        <dependency><groupId>io.flotilla</groupId><artifactId>log</artifactId></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals><goal>report-aggregate</goal></goals>
                <configuration><includeCurrentProject>true</includeCurrentProject></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
