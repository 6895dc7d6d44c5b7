<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds target/linters/linters.jar for e2e/run-tests. LinterAgent.java explains its purpose.
     This POM has no parent, so that the product's pinned libraries do not replace those of the linters.
     The script passes the linters' versions from the root POM. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.signalbox</groupId>
  <artifactId>linters</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></dependency>
    <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></dependency>
  </dependencies>
  <build>
    <defaultGoal>compiler:compile dependency:copy-dependencies jar:jar</defaultGoal>
    <sourceDirectory>.</sourceDirectory>
    <directory>../../target/linters</directory>
    <finalName>linters</finalName>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
        <configuration>
          <forceCreation>true</forceCreation>
          <archive>
            <manifest><addClasspath>true</addClasspath><classpathPrefix>dependency</classpathPrefix></manifest>
            <manifestEntries><Premain-Class>LinterAgent</Premain-Class></manifestEntries>
          </archive>
        </configuration></plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Checks the agent's own source. The script does this beside the tests, so that the build does not wait for it. -->
    <profile>
      <id>lint</id>
      <build>
        <defaultGoal>compiler:compile spotless:check</defaultGoal>
        <directory>../../target/linters-lint</directory>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <configuration><compilerArgs>
              <arg>-Xlint:all,-processing,-classfile,-path</arg><arg>-Werror</arg>
              <arg>-XDcompilePolicy=simple</arg><arg>--should-stop=ifError=FLOW</arg><arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              <arg>-Xplugin:ErrorProne -Xep:DefaultPackage:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
            </compilerArgs><annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
              <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            </annotationProcessorPaths></configuration></plugin>
          <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
            <configuration><java><includes><include>*.java</include></includes><googleJavaFormat><version>1.36.0</version></googleJavaFormat></java></configuration></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
