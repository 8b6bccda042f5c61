<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version></parent>
  <artifactId>tidemark-chaos-tests</artifactId>
  <name>Tidemark: chaos tests</name>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-cli</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-charts</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-simulator</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-engine</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-client</artifactId></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-testkit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- Only order the build: their tests would starve the real processes of this module. -->
    <dependency>
      <groupId>io.tidemark</groupId><artifactId>tidemark-integration-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId><artifactId>tidemark-benchmarks</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- What the script beside this file needs and the distribution does not have. -->
            <id>libraries</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration><includeArtifactIds>asm,assertj-core,tidemark-charts</includeArtifactIds><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <excludedGroups>exclusive,${excludedGroups}</excludedGroups>
          <systemPropertyVariables>
            <tidemark.home>${maven.multiModuleProjectDirectory}/cli/target/tidemark</tidemark.home>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <!-- These tests check the liveness of real processes, so nothing may compete with them for the processors. -->
            <id>exclusive</id><goals><goal>test</goal></goals>
            <configuration>
              <groups>exclusive &amp; (${groups})</groups>
              <excludedGroups combine.self="override">${excludedGroups}</excludedGroups>
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
