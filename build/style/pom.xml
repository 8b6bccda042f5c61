<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tidemark-style</artifactId>
  <packaging>pom</packaging>
  <name>Tidemark: Checkstyle</name>
  <description>Checks the sources of all modules. As a module of its own it runs beside the build and delays no other.</description>
  <properties><styled.files>*/src/*/java/**/*.java,engine/*/src/*/java/**/*.java,libraries/*/src/*/java/**/*.java,tests/*/src/*/java/**/*.java,docs/**/src/*/java/**/*.java,build/kafka-suite/src/*/java/**/*.java</styled.files></properties>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId><version>3.6.0</version>
        <configuration>
          <configLocation>${maven.multiModuleProjectDirectory}/build/checkstyle.xml</configLocation>
          <violationSeverity>error</violationSeverity>
          <sourceDirectories><sourceDirectory>${maven.multiModuleProjectDirectory}</sourceDirectory></sourceDirectories>
          <includes>${styled.files}</includes>
        </configuration>
        <dependencies>
          <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>${checkstyle.version}</version></dependency>
        </dependencies>
        <executions><execution><phase>verify</phase><goals><goal>check</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
