<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats><format>tar.gz</format></formats>
  <baseDirectory>tidemark-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${tidemark.home}</directory>
      <outputDirectory>/</outputDirectory>
      <excludes><exclude>tidemark</exclude><exclude>cds/**</exclude><exclude>lib/netty-tcnative-*-osx-*</exclude><exclude>lib/netty-tcnative-*-windows-*</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>${tidemark.home}</directory>
      <outputDirectory>/</outputDirectory>
      <includes><include>tidemark</include></includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <!-- The manual keeps the checkout's layout, so that its links and examples work unchanged. -->
    <fileSet>
      <directory>${project.basedir}/..</directory>
      <outputDirectory>/</outputDirectory>
      <includes>
        <include>*.md</include>
        <include>benchmarks/README.md</include>
        <include>docs/**</include>
        <include>proto/src/main/proto/**</include>
      </includes>
      <excludes><exclude>**/node_modules/**</exclude><exclude>**/target/**</exclude></excludes>
    </fileSet>
  </fileSets>
</assembly>
