<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{HH:mm:ss.SSS} [%thread] %level %logger{1} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- A wrong seed is a common mistake at a terminal. -->
  <logger name="io.fluxgossip.GossipNode.dial" level="info"/>
  <!-- stdout belongs to the JSON lines. -->
  <root level="warn">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
