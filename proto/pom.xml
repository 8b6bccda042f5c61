<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version></parent>
  <artifactId>tidemark-proto</artifactId>
  <name>Tidemark: contract and record format</name>
  <properties>
    <test.forks>${test.waiting.forks}</test.forks>
    <!-- Generated code is compiled here too. -->
    <lint>-Xlint:all,-processing,-cast,-rawtypes,-unchecked,-deprecation,-serial</lint>
  </properties>
  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-seeds</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources><resource><directory>src/main/proto</directory></resource></resources>
    <plugins>
      <plugin>
        <!-- Version 4 needs Maven 3.9.6, and this project builds with 3.8. -->
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>3.10.3</version>
        <configuration>
          <protocVersion>${protoc.version}</protocVersion>
          <sourceDirectories><sourceDirectory>src/main/proto</sourceDirectory></sourceDirectories>
          <!-- Not the default, where a build of an earlier commit may have left the same classes in subdirectories. -->
          <outputDirectory>${project.build.directory}/generated-sources/messages</outputDirectory>
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
          <binaryMavenPlugins>
            <binaryMavenPlugin><groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${protoc-gen-grpc-java.version}</version></binaryMavenPlugin>
          </binaryMavenPlugins>
        </configuration>
        <executions><execution><goals><goal>generate</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <!-- Generated messages are seen, but neither linted nor documented: the .proto files document them. -->
          <sourcepath>src/main/java;${project.build.directory}/generated-sources/messages</sourcepath>
          <excludePackageNames>io.tidemark.v1</excludePackageNames>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
