<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} [%thread] %level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="INFO"/>
  <root level="INFO">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
