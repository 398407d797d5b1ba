<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern></encoder>
  </appender>
  <!-- INFO shows what the brokers do. -->
  <logger name="io.flotilla" level="ERROR"/>
  <logger name="org.apache.kafka" level="ERROR"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
