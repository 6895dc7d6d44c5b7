<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.8.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>analysis</artifactId>
  <name>Signalbox :: Analysis</name>
  <dependencies>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of the engine and the runtime share the taint cases. Maven resolves this jar even in a build without tests, so it is never skipped. -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>fixtures</id><goals><goal>test-jar</goal></goals>
          <configuration><skip>false</skip></configuration></execution></executions></plugin>
    </plugins>
  </build>
</project>
