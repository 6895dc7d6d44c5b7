<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.8.0</version></parent>
  <artifactId>http-api</artifactId>
  <name>Signalbox :: HTTP API</name>
  <dependencies>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>formats</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>replay</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>text</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>jq</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-slf4j_${scala}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream_${scala}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_${scala}</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
    <dependency><groupId>io.kamon</groupId><artifactId>kamon-core_${scala}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_${scala}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Bundles the console. Without Node.js, the script prints a notice and the console is omitted. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version>
        <executions><execution><id>console</id><phase>process-classes</phase><goals><goal>exec</goal></goals>
          <configuration><executable>${project.basedir}/console/bundle</executable><arguments><argument>${project.build.directory}</argument><argument>${console.mode}</argument></arguments></configuration></execution></executions></plugin>
    </plugins>
  </build>
</project>
