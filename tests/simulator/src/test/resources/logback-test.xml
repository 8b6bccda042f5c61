<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <!-- The simulated disk fails thousands of times. -->
  <logger name="io.tidemark.engine.log.chronicle" level="${journal.log:-OFF}"/>
  <root level="WARN"><appender-ref ref="STDOUT"/></root>
</configuration>
