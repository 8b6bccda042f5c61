<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version></parent>
  <artifactId>tidemark-metadata-quorum</artifactId>
  <name>Tidemark: metadata quorum</name>
  <properties>
    <test.forks>${test.waiting.forks}</test.forks>
    <!-- These tests mostly wait for Raft timeouts. -->
    <test.forks>3</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-proto</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-base</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-tls</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-pki</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-seeds</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
