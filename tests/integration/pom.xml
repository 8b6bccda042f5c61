<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tidemark-integration-tests</artifactId>
  <name>Tidemark: tests on in-process clusters</name>
  <properties><test.forks>${test.waiting.forks}</test.forks></properties>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-backup</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-mirror</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-kafka</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-diagnostics</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-simulator</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-console</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
