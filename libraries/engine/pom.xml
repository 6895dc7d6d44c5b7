<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.8.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>engine</artifactId>
  <name>Signalbox :: Engine</name>
  <properties><tests.forks>2</tests.forks></properties>
  <dependencies>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId>
      <exclusions><exclusion><groupId>org.apache.pekko</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>formats</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>jq</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>analysis</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>replay</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>text</artifactId></dependency>
    <dependency><groupId>io.serverlessworkflow</groupId><artifactId>serverlessworkflow-types</artifactId></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId></dependency>
    <dependency><groupId>dev.cel</groupId><artifactId>cel</artifactId></dependency>
    <dependency><groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>analysis</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId><type>test-jar</type><scope>test</scope>
      <exclusions><exclusion><groupId>org.apache.pekko</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The engine only decides. Neither it nor its tests can see Pekko or JDBC. -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration><compilerArgs combine.children="append"><arg>--limit-modules=java.base,java.management,java.net.http,jdk.httpserver</arg></compilerArgs></configuration></plugin>
      <!-- Other modules test with the simulator of runs. Maven resolves this jar even in a build without tests, so it is never skipped. -->
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>fixtures</id><goals><goal>test-jar</goal></goals>
          <configuration><skip>false</skip></configuration></execution></executions></plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>lint</id>
      <activation><property><name>!fast</name></property></activation>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
            <executions><execution><id>purity</id><goals><goal>enforce</goal></goals>
              <configuration><rules><bannedDependencies>
                <message>The engine uses neither actors nor the database. Put this code into the module runtime.</message>
                <excludes><exclude>org.apache.pekko</exclude><exclude>org.postgresql</exclude><exclude>com.zaxxer</exclude></excludes>
              </bannedDependencies></rules></configuration></execution></executions></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
