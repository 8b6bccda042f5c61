<?xml version="1.0" encoding="UTF-8"?>
<!-- A user's project. build/publish builds a copy of it outside the checkout, and sets the two tidemark properties. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>publish-check</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <repositories>
    <repository><id>tidemark</id><url>${tidemark.repository}</url></repository>
  </repositories>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-client</artifactId><version>${tidemark.version}</version></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-testkit</artifactId><version>${tidemark.version}</version></dependency>
    <!-- These only have to resolve. -->
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-testcontainers</artifactId><version>${tidemark.version}</version></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-console</artifactId><version>${tidemark.version}</version></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-backup-stores</artifactId><version>${tidemark.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.14.0</version></plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version>
        <configuration><outputFile>target/classpath</outputFile></configuration>
        <executions><execution><goals><goal>build-classpath</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
