<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener" />
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="${millrace.log.ratis:-ERROR}" />
  <logger name="org.apache.ratis.server.RaftServer$Division" level="${millrace.log.ratis:-OFF}" />
  <logger name="io.millrace.metadata.quorum.SnapshotFiles" level="WARN" />
  <root level="INFO">
    <appender-ref ref="out" />
  </root>
</configuration>
