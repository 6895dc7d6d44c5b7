<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{36} %msg%n%ex</pattern></encoder>
  </appender>
  <logger name="org.apache.pekko" level="WARN"/>
  <logger name="com.zaxxer.hikari" level="ERROR"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
