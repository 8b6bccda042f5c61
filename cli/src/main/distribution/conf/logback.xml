<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- A node's log: one line per state change. Libraries speak only when something is wrong. -->
<configuration scan="true" scanPeriod="30 seconds">
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%n%ex{8}</pattern></encoder>
  </appender>
  <logger name="io.tidemark" level="INFO"/>
  <!-- The node reports an unreachable peer once; Ratis would report every attempt. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.grpc.server" level="ERROR"/>
  <logger name="org.apache.ratis.server.RaftServerConfigKeys" level="ERROR"/>
  <logger name="org.apache.ratis.grpc.GrpcConfigKeys" level="ERROR"/>
  <logger name="org.apache.ratis.conf.ConfUtils" level="ERROR"/>
  <logger name="org.apache.ratis.client.impl.OrderedAsync" level="ERROR"/>
  <logger name="net.openhft" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <!-- Azure's libraries warn at every request to a tier's store, and also log the failures that they throw. -->
  <logger name="com.azure" level="OFF"/>
  <logger name="com.microsoft" level="OFF"/>
  <logger name="reactor" level="OFF"/>
  <!-- Below INFO, these print secrets: Raft's frames and S3's session token. -->
  <logger name="org.apache.ratis.thirdparty.io.grpc.netty" level="WARN"/>
  <logger name="software.amazon.awssdk.http.auth" level="WARN"/>
  <logger name="software.amazon.awssdk.auth.signer" level="WARN"/>
  <root level="WARN"><appender-ref ref="STDERR"/></root>
</configuration>
