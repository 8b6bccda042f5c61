<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.tidemark</groupId><artifactId>tidemark</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tidemark-repair</artifactId>
  <name>Tidemark: repair of bad writes</name>
  <dependencies>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-backup</artifactId></dependency>
    <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-seeds</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The tests of this module and the command both compile the fixtures. A test jar would fail a build that skips tests. -->
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots><root>${project.basedir}/src/test/java</root><root>${project.basedir}/src/fixtures/java</root></compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
