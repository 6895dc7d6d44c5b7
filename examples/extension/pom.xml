<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.8.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>example-extension</artifactId>
  <name>Signalbox :: Example extension</name>
  <dependencies>
    <dependency><groupId>io.signalbox</groupId><artifactId>extension-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>cluster-config</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>cluster-config</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
