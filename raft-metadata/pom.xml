<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>1.3.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>millrace-raft-metadata</artifactId>
  <name>Millrace :: raft-metadata</name>

  <properties>
    <proto.sources>${project.build.directory}/generated-sources/protoc</proto.sources>
    <!-- For Javadoc. -->
    <sourcepath>${project.basedir}/src/main/java;${proto.sources}</sourcepath>
    <!-- The tests of the quorum mostly wait, so they start early and get another JVM. -->
    <surefire.runOrder>reversealphabetical</surefire.runOrder>
    <forkCount>3</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-protocol</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>2.13.0</version>
        <configuration>
          <protocVersion>${protobuf.version}</protocVersion>
          <!-- Otherwise each build would search all jars for files to import. -->
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
          <!-- Compiled separately below, so that the checks do not apply to generated code. -->
          <registerAsCompilationRoot>false</registerAsCompilationRoot>
          <outputDirectory>${proto.sources}</outputDirectory>
        </configuration>
        <executions>
          <execution>
            <id>generate-java</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>compile-proto</id>
            <phase>process-resources</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <compileSourceRoots>
                <compileSourceRoot>${proto.sources}</compileSourceRoot>
              </compileSourceRoots>
              <compilerArgs combine.self="override" />
              <annotationProcessorPaths combine.self="override" />
              <proc>none</proc>
              <showWarnings>false</showWarnings>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The simulated quorum, for the simulation of the whole cluster. -->
            <id>test-jar</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <targetClasses>
                <!-- Elections -->
                <class>*.AlterPartition</class>
                <class>*.ElectLeaders</class>
                <class>*.Elections</class>
                <class>*.LeaderElector</class>
                <!-- Deletion -->
                <class>*.GracePeriod</class>
                <class>*.PurgeTopics</class>
                <class>*.PurgeUnknownTopics</class>
                <class>*.Purges</class>
                <!-- Recovery -->
                <class>*.BootstrapRule</class>
                <class>*.FormationRule</class>
                <class>*.FreshCounters</class>
                <class>*.HistoryPosition</class>
                <class>*.LogComparison</class>
                <class>*.NameRule</class>
                <class>*.NewestLogRule</class>
                <class>*.RecoveredState</class>
                <class>*.RecoveredTopics</class>
              </targetClasses>
              <targetTests>
                <test>*.BootstrapRuleTest</test>
                <test>*.BrokerOperationsTest</test>
                <test>*.ChangesAfterBackupTest</test>
                <test>*.ElectLeadersTest</test>
                <test>*.ElectionsTest</test>
                <test>*.FormationRuleTest</test>
                <test>*.FreshCountersTest</test>
                <test>*.HistoryPositionTest</test>
                <test>*.LeaderElectorTest</test>
                <test>*.LogComparisonTest</test>
                <test>*.LostPartitionTest</test>
                <test>*.NewestLogRuleTest</test>
                <test>*.PurgesTest</test>
                <test>*.RecoveredStateTest</test>
                <test>*.SharedNameTest</test>
                <test>*.TwoHistoriesTest</test>
                <test>*.UndeleteTopicTest</test>
              </targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
