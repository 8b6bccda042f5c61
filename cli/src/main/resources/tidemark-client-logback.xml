<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Commands that talk to a cluster: standard output is theirs, warnings go to standard error. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%level{5}: %msg%n%nopex</pattern></encoder>
  </appender>
  <logger name="io.netty" level="ERROR"/>
  <logger name="io.grpc" level="ERROR"/>
  <logger name="org.apache.kafka" level="ERROR"/>
  <!-- The commits of the mirror demo's consumer fail while its group moves, as in any rebalance. -->
  <logger name="org.apache.kafka.clients.consumer.internals.ConsumerCoordinator" level="OFF"/>
  <!-- What the client warns of is the command's to say, in one line at its end. -->
  <logger name="io.tidemark.client" level="ERROR"/>
  <!-- Except that a consumer's position has moved, so that it skips or repeats records. -->
  <logger name="io.tidemark.client.consumer.FetchDecisions" level="WARN"/>
  <!-- The cloud libraries also log the failures that they throw, including expected ones. -->
  <logger name="com.azure" level="OFF"/>
  <logger name="com.microsoft" level="OFF"/>
  <logger name="reactor" level="OFF"/>
  <!-- Below INFO, these print secrets: Raft's frames and S3's session token. -->
  <logger name="org.apache.ratis.thirdparty.io.grpc.netty" level="WARN"/>
  <logger name="software.amazon.awssdk.http.auth" level="WARN"/>
  <logger name="software.amazon.awssdk.auth.signer" level="WARN"/>
  <root level="WARN"><appender-ref ref="STDERR"/></root>
</configuration>
