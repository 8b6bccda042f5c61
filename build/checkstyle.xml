<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Size caps. There is no suppression file: raising a cap is a change of this file, with its reason. -->
<module name="Checker">
  <module name="FileLength"><property name="max" value="500"/></module>
  <module name="JavadocPackage"/>
  <module name="SuppressionSingleFilter"><property name="checks" value="Javadoc"/><property name="files" value="src.(test|fixtures).java|docs.examples"/></module>
  <!-- Tests that were over a cap before the caps applied to tests. This list does not grow. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="FileLength|MethodLength|ParameterNumber"/>
    <property name="files" value="\b(PartitionLogContract|PartitionDirectoryTest|PartitionLeaderTest|ReplicaFixture|ReplicaWireTest|HistoryInvariantTest|RunInvariantTest|Samples)\.java"/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength"><property name="max" value="60"/><property name="countEmpty" value="false"/></module>
    <module name="ParameterNumber"><property name="max" value="6"/><property name="tokens" value="METHOD_DEF, CTOR_DEF"/></module>
    <!-- A constructor that gives defaults for some components of a record is as long as the rest. -->
    <module name="SuppressionXpathSingleFilter"><property name="checks" value="ParameterNumber"/><property name="query" value="//RECORD_DEF/OBJBLOCK/CTOR_DEF/IDENT"/></module>
    <module name="MissingJavadocType"/>
    <module name="IllegalImport"><property name="illegalPkgs" value="org.mockito, sun"/></module>
  </module>
</module>
