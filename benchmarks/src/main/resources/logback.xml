<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- The load's own process: what clients log must not weigh on what they are measured by. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n%ex{4}</pattern></encoder>
  </appender>
  <!-- It tells of every refused connection while a cluster starts. -->
  <logger name="org.apache.kafka.clients.NetworkClient" level="ERROR"/>
  <!-- It logs every retry while a new topic's leaders start. Failed writes are counted in the results. -->
  <logger name="org.apache.kafka.clients.producer.internals.Sender" level="ERROR"/>
  <!-- It tells of each millisecond that a file took to grow. -->
  <logger name="net.openhft" level="ERROR"/>
  <root level="WARN"><appender-ref ref="STDERR"/></root>
</configuration>
