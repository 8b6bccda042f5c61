<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.tidemark</groupId>
  <artifactId>tidemark</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Tidemark</name>
  <description>A replicated log storage engine for the JVM: Kafka's replication with gRPC as its contract.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <modules>
    <module>build/seeds</module>
    <module>proto</module>
    <module>libraries/base</module>
    <module>libraries/pki</module>
    <module>libraries/tls</module>
    <module>metadata-quorum</module>
    <module>engine/core</module>
    <module>engine/broker</module>
    <module>libraries/client</module>
    <module>libraries/diagnostics</module>
    <module>libraries/console</module>
    <module>libraries/backup</module>
    <module>libraries/backup-stores</module>
    <module>libraries/repair</module>
    <module>engine/tier</module>
    <module>engine/mirror</module>
    <module>tests/simulator</module>
    <module>engine/kafka</module>
    <module>testkit</module>
    <module>testcontainers</module>
    <module>tests/integration</module>
    <module>cli</module>
    <module>tests/charts</module>
    <module>benchmarks</module>
    <module>chaos-tests</module>
    <module>tests/system</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-29T00:00:00Z</project.build.outputTimestamp>

    <!-- Runtime libraries. -->
    <protobuf.version>4.36.2</protobuf.version>
    <!-- Generated code refuses an older runtime, so this must not exceed what a supported Spring Boot BOM pins. -->
    <protoc.version>4.34.2</protoc.version>
    <grpc.version>1.85.1</grpc.version>
    <protoc-gen-grpc-java.version>1.83.1</protoc-gen-grpc-java.version>
    <netty.version>4.2.21.Final</netty.version>
    <!-- Avro and the clients of the stores bring older versions. -->
    <jackson.version>2.22.4</jackson.version>
    <ratis.version>3.3.0</ratis.version>
    <chronicle-bom.version>2026.15</chronicle-bom.version>
    <slf4j.version>2.0.17</slf4j.version>
    <logback.version>1.5.38</logback.version>
    <micrometer.version>1.17.2</micrometer.version>
    <!-- The version that Micrometer brings. -->
    <prometheus.version>1.7.0</prometheus.version>
    <picocli.version>4.7.7</picocli.version>
    <gson.version>2.13.2</gson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <nimbus.version>10.10</nimbus.version>
    <tink.version>1.24.0</tink.version>
    <commons-io.version>2.20.0</commons-io.version>
    <commons-csv.version>1.14.1</commons-csv.version>
    <pcollections.version>5.0.0</pcollections.version>
    <kafka.version>4.4.0</kafka.version>
    <re2j.version>1.8</re2j.version>
    <lz4.version>1.11.2</lz4.version>
    <snappy.version>1.1.10.8</snappy.version>
    <zstd.version>1.5.7-17</zstd.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <roaringbitmap.version>1.8.0</roaringbitmap.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <jspecify.version>1.0.0</jspecify.version>

    <!-- Test libraries. -->
    <junit.version>5.13.4</junit.version>
    <jqwik.version>1.9.3</jqwik.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.4.1</archunit.version>
    <asm.version>9.10.1</asm.version>
    <jmh.version>1.37</jmh.version>
    <async-profiler.version>4.1</async-profiler.version>

    <!-- Build tools. -->
    <error-prone.version>2.42.0</error-prone.version>
    <nullaway.version>0.12.10</nullaway.version>
    <palantir-java-format.version>2.80.0</palantir-java-format.version>
    <checkstyle.version>10.26.1</checkstyle.version>
    <lint>-Xlint:all,-processing</lint>
    <!-- Sources that Error Prone skips. build/check narrows the lint with it. -->
    <unlinted.paths>.*/target/generated.*</unlinted.paths>

    <!--
      The README's test command; the profiles "ci" and "full" override these. A module has one test JVM, which warms up once,
      unless its tests mostly wait or other modules wait for it. Short-lived test JVMs do not repay the optimizing compiler. Without it, the default
      code cache has only 48 MiB, which in-process clusters fill. Netty takes a buffer's stack trace only when it is allocated.
    -->
    <groups>any() | none()</groups>
    <excludedGroups>ci,full</excludedGroups>
    <test.order>alphabetical</test.order>
    <test.forks>1</test.forks>
    <test.waiting.forks>2</test.waiting.forks>
    <test.checks>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.checks>
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -Xms768m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Dio.netty.leakDetection.targetRecords=0 -Dio.netty.leakDetection.trackClose=false</test.jvm>
    <all.test.checks>-Dtidemark.ci=true -Dio.netty.leakDetection.level=PARANOID</all.test.checks>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <archive.skip>true</archive.skip>
    <notice.files>NOTICE*,LICENSE*,META-INF/*NOTICE*,META-INF/*LICENSE*,META-INF/license/*</notice.files>
    <maven.deploy.skip>false</maven.deploy.skip>

    <!-- What Chronicle Queue and Netty need of the JVM; the launcher and the jar manifests say the same. -->
    <jvm.opens>--add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED</jvm.opens>
    <jvm.native/>
    <jvm.chronicle>-Dchronicle.analytics.disable=true -Dchronicle.announcer.disable=true -Dchronicle.disk.monitor.disable=true</jvm.chronicle>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>net.openhft</groupId><artifactId>chronicle-bom</artifactId><version>${chronicle-bom.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-bom</artifactId><version>${assertj.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-metadata-quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-diagnostics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-tls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-pki</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-repair</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-backup-stores</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-tier</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-mirror</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-kafka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-seeds</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.tidemark</groupId><artifactId>tidemark-charts</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId><version>${tink.version}</version></dependency>
      <!-- The stores share this with lib, so their bill of materials must name the same version. -->
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.19.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId><version>${commons-csv.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaringbitmap.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
      <dependency><groupId>tools.profiler</groupId><artifactId>async-profiler</artifactId><version>${async-profiler.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version>
          <executions>
            <!-- For the archive. A module that fills a library directory gives this a phase. -->
            <execution>
              <id>notices</id><phase>none</phase><goals><goal>unpack-dependencies</goal></goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <excludeGroupIds>io.tidemark</excludeGroupIds>
                <includes>${notice.files}</includes>
                <outputDirectory>${project.build.directory}/licenses/notices</outputDirectory>
                <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
                <skip>${archive.skip}</skip>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version></plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.0</version></plugin>
        <plugin>
          <!-- For the archive. Each library directory gets a bill of materials and a list of licences. -->
          <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
          <configuration>
            <outputDirectory>${project.build.directory}/licenses</outputDirectory>
            <outputName>${project.artifactId}.cdx</outputName>
            <outputFormat>json</outputFormat>
            <includeProvidedScope>false</includeProvidedScope>
            <includeLicenseText>true</includeLicenseText>
            <skipAttach>true</skipAttach>
            <skipNotDeployed>false</skipNotDeployed>
            <skip>${archive.skip}</skip>
          </configuration>
          <executions><execution><phase>prepare-package</phase><goals><goal>makeBom</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId><artifactId>license-maven-plugin</artifactId><version>2.7.1</version>
          <configuration>
            <outputDirectory>${project.build.directory}/licenses</outputDirectory>
            <thirdPartyFilename>${project.artifactId}.txt</thirdPartyFilename>
            <excludedScopes>test,provided</excludedScopes>
            <excludedGroups>io\.tidemark</excludedGroups>
            <failOnMissing>true</failOnMissing>
            <force>true</force>
          </configuration>
          <executions><execution><phase>prepare-package</phase><goals><goal>add-third-party</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId><version>3.14.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>${lint}</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId><version>3.5.4</version>
        <configuration>
          <runOrder>${test.order}</runOrder>
          <trimStackTrace>false</trimStackTrace>
          <forkCount>${test.forks}</forkCount>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <!-- One summary per module, with the failures, in place of two lines per class. -->
          <statelessTestsetInfoReporter implementation="org.apache.maven.plugin.surefire.extensions.SurefireStatelessTestsetInfoReporter"><disable>true</disable></statelessTestsetInfoReporter>
          <argLine>-Xmx768m ${test.jvm} ${test.checks} -Dtidemark.ports.slice=${surefire.forkNumber} ${jvm.opens} ${jvm.native} ${jvm.chronicle} -Djava.awt.headless=true -Djunit.jupiter.execution.timeout.threaddump.enabled=true</argLine>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId><version>3.6.2</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8.0,)</version></requireMavenVersion>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <requirePluginVersions/>
                <bannedDependencies>
                  <excludes>
                    <exclude>org.mockito:*</exclude>
                    <exclude>net.openhft:chronicle-analytics</exclude>
                    <exclude>log4j:*</exclude>
                    <exclude>commons-logging:*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.0.0</version>
        <configuration>
          <java>
            <includes><include>src/*/java/**/*.java</include><include>build/kafka-suite/src/*/java/**/*.java</include></includes>
            <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
            <licenseHeader><content>// SPDX-License-Identifier: Apache-2.0</content></licenseHeader>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId><version>3.11.2</version>
        <configuration>
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <sourcepath>src/main/java</sourcepath>
          <quiet>true</quiet>
          <notimestamp>true</notimestamp>
        </configuration>
        <executions><execution><phase>verify</phase><goals><goal>javadoc-no-fork</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Newer JDKs: native access and Unsafe notices are silenced, the lint that JDK 17 does not know is left out. -->
      <id>jdk-newer</id>
      <activation><jdk>[24,)</jdk></activation>
      <properties>
        <jvm.native>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.native>
        <lint>-Xlint:all,-processing,-this-escape</lint>
      </properties>
    </profile>
    <profile>
      <!-- What .ci/run adds to the README's test command: the static checks, and the tests tagged "ci". -->
      <id>ci</id>
      <modules><module>build/style</module></modules>
      <properties>
        <excludedGroups>full</excludedGroups>
        <test.checks>${all.test.checks}</test.checks>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <!-- The compiler would take the classes of a build without this profile as current, and lint nothing. -->
              <execution>
                <id>unlinted-classes</id><phase>initialize</phase><goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset><directory>${project.build.outputDirectory}</directory></fileset>
                    <fileset><directory>${project.build.testOutputDirectory}</directory></fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepExcludedPaths:${unlinted.paths} -XepDisableWarningsInGeneratedCode -Xep:DoNotCallSuggester:OFF -Xep:InlineMeSuggester:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:CustomInitializerAnnotations=org.openjdk.jmh.annotations.Setup</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><phase>verify</phase><goals><goal>check</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Adds the tests tagged "ci" and "full", all repetitions, the archive and the Javadoc lint. -->
      <id>full</id>
      <properties>
        <excludedGroups/>
        <test.waiting.forks>1</test.waiting.forks>
        <test.checks>${all.test.checks}</test.checks>
        <test.jvm>-Dtidemark.full=true</test.jvm>
        <maven.javadoc.skip>false</maven.javadoc.skip>
        <archive.skip>false</archive.skip>
      </properties>
    </profile>
    <profile>
      <!-- The archive and its bills of materials take a minute, so the gate leaves them to -Pfull and -DskipTests. -->
      <id>archive</id>
      <activation><property><name>skipTests</name></property></activation>
      <properties><archive.skip>false</archive.skip></properties>
    </profile>
    <profile>
      <!-- Leaves out the archive and the Javadoc lint, which -DskipTests and -Pfull would add. -->
      <id>quick</id>
      <properties>
        <archive.skip>true</archive.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
      </properties>
    </profile>
    <profile>
      <!-- For build/publish: each library gets the licence, a jar of sources and one of Javadoc. -->
      <id>publish</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>licence</id><phase>prepare-package</phase><goals><goal>copy-resources</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources><resource><directory>${maven.multiModuleProjectDirectory}</directory><includes><include>LICENSE</include></includes></resource></resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-source-plugin</artifactId><version>3.3.1</version>
            <configuration><skipSource>${maven.deploy.skip}</skipSource></configuration>
            <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>jar</id><goals><goal>jar</goal></goals>
                <!-- The lint belongs to -Pfull. -->
                <configuration><skip>${maven.deploy.skip}</skip><doclint>none</doclint><failOnWarnings>false</failOnWarnings></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For build/qualify: runs the phase "test" on the classes of an earlier build. -->
      <id>prebuilt</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <protobuf.skip>true</protobuf.skip>
        <maven.main.skip>true</maven.main.skip>
      </properties>
      <build>
        <plugins>
          <plugin><artifactId>maven-compiler-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
          <plugin><artifactId>maven-resources-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
