<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tidemark-client</artifactId>
  <name>Tidemark: client library</name>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-proto</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-base</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-tls</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-pki</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-seeds</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
