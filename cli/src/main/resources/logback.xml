<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.flotilla.cli.server.TextLayout"/>
    </encoder>
  </appender>
  <logger name="io.netty" level="WARN"/>
  <!-- Avro logs a stack trace for each odd logical type in a user's schema. -->
  <logger name="org.apache.avro" level="ERROR"/>
  <root level="${flotilla.log.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
