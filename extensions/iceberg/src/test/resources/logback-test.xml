<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{1} - %msg%n%ex{3}</pattern></encoder>
  </appender>
  <!-- A leak of a buffer shows up as an error of this logger. -->
  <logger name="io.netty.util.ResourceLeakDetector" level="error"/>
  <!-- Thousands of rounds fail on purpose. -->
  <logger name="io.flotilla.iceberg.commit" level="OFF"/>
  <root level="warn"><appender-ref ref="STDOUT"/></root>
</configuration>
