<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tidemark-backup-stores</artifactId>
  <name>Tidemark: cloud stores for backups</name>

  <!-- The versions are here, not in the parent, so that they cannot affect another module. -->
  <properties>
    <aws.version>2.59.7</aws.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- gRPC's flavour, which is the one in the distribution. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.6.0-android</version></dependency>
      <!-- These jars hold only annotations, or nothing. The distribution leaves them out. -->
      <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><scope>provided</scope></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><scope>provided</scope></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId><scope>provided</scope></dependency>
      <dependency><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId><scope>provided</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId><scope>provided</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- All three libraries use the JDK's HTTP clients, so that none adds a second Netty or commons-logging. -->
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-backup</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>

    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- For assumed roles and web identities. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version><scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws.version}</version></dependency>

    <dependency><groupId>com.azure</groupId><artifactId>azure-core-http-jdk-httpclient</artifactId><version>1.1.7</version></dependency>
    <dependency>
      <groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId><version>12.35.0</version>
      <exclusions><exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.azure</groupId><artifactId>azure-identity</artifactId><version>1.18.4</version>
      <exclusions><exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion></exclusions>
    </dependency>

    <dependency>
      <groupId>com.google.auth</groupId><artifactId>google-auth-library-oauth2-http</artifactId><version>1.58.0</version>
      <exclusions><exclusion><groupId>org.apache.httpcomponents</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.apis</groupId><artifactId>google-api-services-storage</artifactId><version>v1-rev20260524-2.0.0</version>
      <exclusions>
        <exclusion><groupId>org.apache.httpcomponents</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.http-client</groupId><artifactId>google-http-client-apache-v2</artifactId></exclusion>
      </exclusions>
    </dependency>

    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>4.1.0</version><scope>test</scope>
      <!-- Only its in-memory back end is used. -->
      <exclusions>
        <exclusion><groupId>com.azure</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.cloud</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.apache.sshd</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.github.openstack4j.core</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.github.openstack4j.core.connectors</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId></plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>license-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Tests pass static credentials. These keep a mistake from reaching an instance metadata service. -->
          <environmentVariables>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
            <NO_GCE_CHECK>true</NO_GCE_CHECK>
            <AZURE_TOKEN_CREDENTIALS>EnvironmentCredential</AZURE_TOKEN_CREDENTIALS>
            <AZURE_TELEMETRY_DISABLED>true</AZURE_TELEMETRY_DISABLED>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-stores</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/stores</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>notices</id><phase>prepare-package</phase></execution>
          <!-- The cli module copies these to lib/stores. The excluded groups are already in lib. -->
          <execution>
            <id>stores</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>com.google.code.gson,com.google.guava,commons-codec,io.grpc,io.netty,org.slf4j</excludeGroupIds>
              <outputDirectory>${project.build.directory}/stores</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
