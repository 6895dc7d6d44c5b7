<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent's linters need JDK 25. If this folder is built alone, .mvn/maven.config turns them off. -->
  <parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.8.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>signalbox-client</artifactId>
  <name>Signalbox :: Java client</name>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
  </properties>
  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId></dependency>
    <!-- Users of the client inherit neither of these. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <!-- Java 17 does not know the parent's options. -->
        <configuration><argLine>@{argLine} -XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine></configuration></plugin>
      <!-- The installed POM stands alone, so that users do not need the gateway's POM. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>1.10.2</version>
        <configuration><outputDirectory>${project.build.directory}</outputDirectory><flattenedPomFilename>${project.build.finalName}.pom</flattenedPomFilename></configuration>
        <executions><execution><phase>package</phase><goals><goal>flatten</goal></goals></execution></executions></plugin>
    </plugins>
  </build>
</project>
