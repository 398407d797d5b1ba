<!-- Brokers of several clusters share this log. -Dflotilla.log.level and -Dkafka.log.level raise it for one test. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.flotilla" level="${flotilla.log.level:-ERROR}"/>
  <logger name="org.apache.kafka" level="${kafka.log.level:-OFF}"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
