<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tidemark-tier</artifactId>
  <name>Tidemark: tiered storage</name>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-client</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-engine</artifactId></dependency>
    <!-- For the object stores. Only backups are encrypted, so applications that use the testkit do not get Tink. -->
    <dependency>
      <groupId>io.tidemark</groupId><artifactId>tidemark-backup</artifactId>
      <exclusions><exclusion><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
