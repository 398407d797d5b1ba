<configuration>
  <!-- Tests provoke every error on purpose. -->
  <root level="OFF"/>
</configuration>
