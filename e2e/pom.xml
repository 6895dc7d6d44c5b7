<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.8.0</version></parent>
  <artifactId>e2e</artifactId>
  <name>Signalbox :: End-to-end tests</name>
  <properties>
    <!-- Journeys spend much of their time waiting, so more JVMs than cores still help. -->
    <tests.forks>3</tests.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.signalbox</groupId><artifactId>cluster-config</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>cluster-config</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <!-- The architecture tests read its classes. -->
    <dependency><groupId>io.signalbox</groupId><artifactId>signalbox-client</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>sandbox</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.icegreen</groupId><artifactId>greenmail</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cucumber</groupId><artifactId>gherkin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_${scala}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.signalbox</groupId><artifactId>protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-reporting</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><excludes><exclude>**/CoverageJourney.java</exclude><exclude>**/*$*</exclude></excludes></configuration></plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Coverage is judged after all other test JVMs have exited, and only if every test of the tier ran under JaCoCo. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <executions><execution><id>coverage</id><phase>test</phase><goals><goal>test</goal></goals>
              <configuration>
                <test>CoverageJourney</test>
                <forkCount>1</forkCount>
              </configuration></execution></executions></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
