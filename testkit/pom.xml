<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version></parent>
  <artifactId>tidemark-testkit</artifactId>
  <name>Tidemark: clusters for your own tests</name>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-client</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-engine</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-tier</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-mirror</artifactId></dependency>
    <!-- The application chooses its kafka-clients version. The brokers use the bundled jar; see KafkaClasses. -->
    <dependency>
      <groupId>io.tidemark</groupId><artifactId>tidemark-kafka</artifactId>
      <exclusions><exclusion><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-metadata-quorum</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-pki</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle-kafka-clients</id>
            <phase>generate-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></artifactItem>
              </artifactItems>
              <stripVersion>true</stripVersion>
              <outputDirectory>${project.build.outputDirectory}/META-INF/tidemark</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
