<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} [%thread] %level %logger{1} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Reactor logs each error of a call that a storm has cancelled. -->
  <logger name="reactor.core.publisher.Operators" level="${gossip.log:-off}"/>
  <!-- Simulated faults cause thousands of warnings. -Dgossip.log=info shows them. -->
  <root level="${gossip.log:-error}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
