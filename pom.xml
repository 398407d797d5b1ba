<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.flotilla</groupId>
  <artifactId>flotilla</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>
  <name>Flotilla</name>
  <description>A message log broker that speaks the Kafka protocol; every partition is a Raft group.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <!-- The broker: protocol, consensus, storage, server -->
    <module>wire</module>
    <module>raft</module>
    <module>log</module>
    <module>broker</module>
    <!-- Extensions, which the broker finds as services -->
    <module>extensions/s3</module>
    <module>extensions/azure</module>
    <module>extensions/schemas</module>
    <module>extensions/registry</module>
    <module>extensions/iceberg</module>
    <!-- Tools -->
    <module>tools/client</module>
    <module>tools/console</module>
    <module>tools/cli</module>
    <!-- The only Java API -->
    <module>testkit</module>
    <!-- Tests of the whole; profiles add itests/kafka-tests and itests/fuzz -->
    <module>sim</module>
    <module>bench</module>
    <module>itests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The same sources give the same bytes: jars carry this time, not the build's. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <netty.version>4.2.22.Final</netty.version>
    <lz4.version>1.17.1</lz4.version>
    <zstd.version>1.6.0-3</zstd.version>
    <snappy.version>1.1.10.13</snappy.version>
    <pcollections.version>5.0.0</pcollections.version>
    <re2j.version>1.9</re2j.version>
    <caffeine.version>3.3.1</caffeine.version>
    <!-- The newest Jackson 2. Avro, Iceberg and Azure's client need it, and Jackson 3 would be a second copy beside it. -->
    <jackson.version>2.23.1</jackson.version>
    <aws.version>2.61.10</aws.version>
    <prometheus.version>1.10.0</prometheus.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <nimbus.version>10.11.2</nimbus.version>
    <picocli.version>4.7.7</picocli.version>
    <avro.version>1.12.2</avro.version>
    <protobuf.version>4.37.1</protobuf.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <kafka.version>4.4.0</kafka.version>
    <mock-oauth2.version>6.0.2</mock-oauth2.version>
    <jmh.version>1.37</jmh.version>
    <testcontainers.version>2.0.5</testcontainers.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- JUnit tags that plain `mvn verify` leaves out. -->
    <excludedGroups>ci,full</excludedGroups>
    <!-- Maven builds two modules at a time (.mvn/maven.config). The large modules, which depend on each other and so never overlap,
         set forkCount to this. The others run one test JVM. -->
    <test.forks>2</test.forks>
    <!-- Test JVMs end before the optimizing compiler has paid for its work. -->
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC</test.jvm>
    <!-- As in bin/flotilla. Without these options the JVM warns, and Netty manages memory in another way. -->
    <test.access>--add-opens=java.base/sun.nio.ch=ALL-UNNAMED --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.access>
    <test.pages/>
    <!-- The profile "coverage" fills this during the build, so argLine reads it late, with @{}. -->
    <test.agent/>
    <!-- Compiler options of the profile "ci". The profile "lint-options" fills them. -->
    <lint.main/>
    <lint.tests/>
    <lint.strict>false</lint.strict>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>azure</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>registry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>iceberg</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>wire</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>client</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.flotilla</groupId><artifactId>flotilla-testkit</artifactId><version>${project.version}</version><classifier>unshaded</classifier></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <compilerArgs>
              <arg>-Xlint:all,-processing</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- Netty's leak detection only logs. NoLeaks fails a test in this JVM, and broker processes run with the detection on. -->
            <argLine>@{test.agent} -Xmx1g ${test.jvm} ${test.pages} ${test.access} -Dio.netty.leakDetection.level=disabled -XX:+EnableDynamicAgentLoading -Dflotilla.fork=${surefire.forkNumber}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- Output goes to target/surefire-reports/CLASS-output.txt. The extension OutputOnFailure adds its end to a failure. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <properties>
              <configurationParameters>
                junit.jupiter.extensions.autodetection.enabled=true
                junit.jupiter.extensions.autodetection.include=io.flotilla.*
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <palantirJavaFormat><version>2.103.0</version></palantirJavaFormat>
              <removeUnusedImports/>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>format</id>
              <phase>verify</phase>
              <goals><goal>check</goal></goals>
            </execution>
          </executions>
        </plugin>
        <!-- Sets packaging.skip in plain `mvn verify`, whose tests need neither the archive nor the shaded test kit. Every other goal,
             such as package, install or deploy, gets both. A profile cannot do this, because goals activate none. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
          <executions>
            <execution>
              <id>choose-packaging</id>
              <goals><goal>regex-property</goal></goals>
              <configuration>
                <name>packaging.skip</name>
                <value>goals ${session.goals} without tags ${excludedGroups}</value>
                <regex>^goals \[(clean, )?verify\] without tags ci,full$</regex>
                <replacement>true</replacement>
                <!-- Without a match the property gets the value above, which counts as false. -->
                <failIfNoMatch>false</failIfNoMatch>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>tools</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version><message>Flotilla builds with JDK 25 or newer.</message></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- JVMs for other systems refuse this option. -->
    <profile>
      <id>linux</id>
      <activation><os><name>linux</name></os></activation>
      <properties><test.pages>-XX:+UseTransparentHugePages</test.pages></properties>
    </profile>
    <!-- Error Prone on all sources and NullAway on main sources, except generated ones and those in .mvn/lint-exempt.properties.
         Warnings are errors. Only on JDK 25: each newer javac has further warnings, and changes the internals that Error Prone uses.
         -Dlint.skip turns all of this off. -->
    <profile>
      <id>lint-options</id>
      <activation>
        <jdk>25</jdk>
        <property><name>!lint.skip</name></property>
      </activation>
      <properties>
        <lint.strict>true</lint.strict>
        <!-- The disabled checks suggest Error Prone's own annotations or Guava's collections, on which Flotilla does not depend.
             InlineFormatString would move long templates into the code that fills them.
             SystemConsoleNull describes Java 22 to 24: Java 25 has no console without a terminal. -->
        <errorprone.args>
          -XepExcludedPaths:.*/target/generated-(test-)?sources/.*|.*/src/(main|test)/java/(${lint.exempt})[.]java
          -Xep:AnnotateFormatMethod:OFF -Xep:DoNotCallSuggester:OFF -Xep:ImmutableEnumChecker:OFF -Xep:InlineMeSuggester:OFF
          -Xep:MixedMutabilityReturnType:OFF -Xep:InlineFormatString:OFF -Xep:SystemConsoleNull:OFF
          -XepOpt:NullAway:AnnotatedPackages=io.flotilla
        </errorprone.args>
        <!-- UnannotatedSubPackages matches whole class names; UnannotatedClasses would match every name that starts with one. -->
        <lint.main>-Xplugin:ErrorProne ${errorprone.args} -Xep:NullAway:ERROR -XepOpt:NullAway:UnannotatedSubPackages=${lint.exempt}</lint.main>
        <lint.tests>-Xplugin:ErrorProne ${errorprone.args} -Xep:NullAway:OFF</lint.tests>
      </properties>
    </profile>
    <!-- What .ci/run adds: the tests tagged "ci", lint, the format check, the archive and the shaded test kit. The profiles below
         override its tags. -->
    <profile>
      <id>ci</id>
      <properties>
        <excludedGroups>full</excludedGroups>
        <maven.compiler.failOnWarning>${lint.strict}</maven.compiler.failOnWarning>
      </properties>
      <dependencies>
        <!-- No source uses this jar. It changes the class path, so that Maven recompiles, and lints, what a build without
             this profile has left in target. -->
        <dependency>
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotation</artifactId>
          <version>${errorprone.version}</version>
          <scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>properties-maven-plugin</artifactId>
            <version>1.5.0</version>
            <executions>
              <execution>
                <id>lint-exempt</id>
                <phase>initialize</phase>
                <goals><goal>read-project-properties</goal></goals>
                <configuration>
                  <files><file>${maven.multiModuleProjectDirectory}/.mvn/lint-exempt.properties</file></files>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${lint.main}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${lint.tests}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For bin/build: only the unpacked distribution. Maven would download and load a skipped plugin, so this unbinds them. -->
    <profile>
      <id>launcher</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Tests with any tag, Kafka's own tests, and more seeds. One test JVM per module, for some tests load the machine. -->
    <profile>
      <id>full</id>
      <modules>
        <module>itests/kafka-tests</module>
      </modules>
      <properties>
        <excludedGroups/>
        <test.forks>1</test.forks>
        <test.jvm/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <flotilla.full>true</flotilla.full>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Fuzzes one parser instead of running tests; see docs/internals/testing.md. -->
    <profile>
      <id>fuzz</id>
      <modules>
        <module>itests/fuzz</module>
      </modules>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <!-- Records which branches of raft, log and broker the tests run. The module sim writes the report. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration>
              <propertyName>test.agent</propertyName>
              <includes>
                <include>io/flotilla/raft/**</include>
                <include>io/flotilla/log/**</include>
                <include>io/flotilla/broker/**</include>
              </includes>
            </configuration>
            <executions>
              <execution><id>agent</id><goals><goal>prepare-agent</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For bin/mutate: PIT changes one condition, operation or call at a time, and runs the tests that reach it. -->
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>1.2.3</version></dependency>
            </dependencies>
            <configuration>
              <!-- Maven also builds the modules that the mutated one needs. -->
              <failWhenNoMutations>false</failWhenNoMutations>
              <!-- Surefire's line has placeholders that only Surefire fills. -->
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <argLine>-ea -Xmx1g ${test.jvm} ${test.access} -Dio.netty.leakDetection.level=disabled -Dflotilla.log.level=OFF</argLine>
              <!-- A forgotten check is a likelier mistake than an inverted one, and harder to detect. -->
              <mutators>REMOVE_CONDITIONALS,CONDITIONALS_BOUNDARY,VOID_METHOD_CALLS,MATH</mutators>
              <avoidCallsTo><package>org.slf4j</package></avoidCallsTo>
              <outputFormats><format>HTML</format><format>CSV</format></outputFormats>
              <timeoutConstant>2000</timeoutConstant>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- A test that -Dtest names runs whatever its tag. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property><name>test</name></property>
      </activation>
      <properties>
        <excludedGroups/>
        <test.forks>1</test.forks>
        <test.jvm/>
      </properties>
    </profile>
    <!-- Half an hour of retention, compaction and rolling restarts under load. -->
    <profile>
      <id>soak</id>
      <properties>
        <excludedGroups/>
        <test.forks>1</test.forks>
        <test.jvm/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <flotilla.soak.seconds>1800</flotilla.soak.seconds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The simulator at length: hours. -->
    <profile>
      <id>sim</id>
      <properties>
        <excludedGroups/>
        <test.forks>1</test.forks>
        <test.jvm/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <flotilla.sim.seeds>100000</flotilla.sim.seeds>
                <flotilla.sim.variants>all</flotilla.sim.variants>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
