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
  <!-- These would print the Iceberg catalog's credentials, so they have no appender at any level. -->
  <logger name="org.apache.hc.client5.http.wire" level="OFF" additivity="false"/>
  <logger name="org.apache.hc.client5.http.headers" level="OFF" additivity="false"/>
  <!-- These print a refused login's response, which may quote the credentials. -->
  <logger name="org.apache.iceberg.rest.ErrorHandlers" level="OFF" additivity="false"/>
  <logger name="org.apache.iceberg.rest.auth.OAuth2Util" level="OFF" additivity="false"/>
  <logger name="org.apache.iceberg.util.Tasks" level="OFF" additivity="false"/>
  <!-- AWS's SDK prints what it signs and sends, with the session token, and the answers of credential providers. -->
  <logger name="software.amazon.awssdk" level="OFF" additivity="false"/>
  <!-- Azure's SDK prints failed responses, which may quote a SAS or a token. The store reports each failure without them. -->
  <logger name="com.azure" level="OFF" additivity="false"/>
  <logger name="com.microsoft.aad" level="OFF" additivity="false"/>
  <logger name="reactor" level="OFF" additivity="false"/>
  <!-- These log several lines for each file and commit. A delayed table logs its own cause. -->
  <logger name="org.apache.iceberg" level="ERROR"/>
  <logger name="org.apache.hc" level="WARN"/>
  <root level="${flotilla.log.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
