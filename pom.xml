<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>1.5.0</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>A decentralised, always-writable key-value store for small values, spoken to over gRPC.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- Those of the quick build. Most profiles add testing/all, with the benchmarks, the packages, YCSB and the integration tests. -->
  <modules>
    <module>distribution/bom</module>
    <module>proto/kv</module>
    <module>proto/peer</module>
    <module>proto</module>
    <module>proto/tests</module>
    <module>testing</module>
    <module>testing/tests</module>
    <module>files</module>
    <module>files/tests</module>
    <module>certificates</module>
    <module>certificates/tests</module>
    <module>node</module>
    <module>sdk-java</module>
    <module>sdk-java/tests</module>
    <module>gateway</module>
    <module>redis</module>
    <module>dynamodb</module>
    <module>gateway/tests</module>
    <module>cli</module>
    <module>testing/totals</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <!-- When testing/totals prints the totals. In a build with testing/all, that module does. -->
    <totals.phase>verify</totals.phase>
    <skipTests>false</skipTests>
    <maven.test.skip>false</maven.test.skip>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2027-01-09T00:00:00Z</project.build.outputTimestamp>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The oldest that programs may use beside the SDK; OwnProjectIT does. sdk-java/README.md names them. -->
    <protobuf.oldest>3.25.9</protobuf.oldest>
    <grpc.oldest>1.60.0</grpc.oldest>
    <!-- OwnProjectIT also uses the SDK beside the libraries that this version manages. -->
    <spring-boot.version>4.2.1</spring-boot.version>
    <jackson.version>3.3.1</jackson.version>
    <!-- The one that gRPC asks for. Later ones need Protobuf 4, and the SDK must work with protobuf.oldest. -->
    <common-protos.version>2.64.1</common-protos.version>
    <gson.version>2.15.0</gson.version>
    <errorprone-annotations.version>2.54.0</errorprone-annotations.version>
    <guava.version>33.8.0-jre</guava.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <zstd-jni.version>1.6.0-3</zstd-jni.version>
    <commons-csv.version>1.14.1</commons-csv.version>
    <jedis.version>8.0.2</jedis.version>
    <!-- The newest whose native libraries, lua51-platform, are on Central. -->
    <luajava.version>4.0.2</luajava.version>
    <picocli.version>4.7.7</picocli.version>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <asm.version>9.11.1</asm.version>
    <cassandra-driver.version>3.12.1</cassandra-driver.version>
    <jmh.version>1.37</jmh.version>
    <micrometer.version>1.18.1</micrometer.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <ycsb.version>0.17.0</ycsb.version>
    <htrace.version>4.2.0-incubating</htrace.version>
    <jspecify.version>1.0.1</jspecify.version>
    <!-- For JDK 17, on which no later Error Prone runs. The profile newer-jdk has the latest. -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <!-- Without "try": closing a node or a process waits for its end, so close() may throw InterruptedException, and some resources only mark a scope. -->
    <javac.lint>-Xlint:all,-processing,-serial,-classfile,-try</javac.lint>
    <!--
      These checks are off, because they report what we do on purpose:
      ReferenceEquality: merges return their argument if nothing changed, and callers use that as a fast path.
      JdkObsolete, NonApiType: a signature names a sorted or linked collection where the order makes a run repeatable.
      StaticAssignmentOfThrowable: an overloaded node refuses calls without building an exception for each.
      LongDoubleConversion: times and counts are far below 2^53.
      RedundantControlFlow: a branch that does nothing still shows that its case is handled.
      ArgumentSelectionDefectChecker: it guesses from names, and a gap begins at the last hash of a range.
      MixedMutabilityReturnType: no caller changes a collection that it gets.
      The others are about style.
    -->
    <errorprone.checks>-XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.* -Xep:FutureReturnValueIgnored:ERROR -Xep:ArrayRecordComponent:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:UnusedVariable:ERROR -Xep:AnnotateFormatMethod:OFF -Xep:EnumOrdinal:OFF -Xep:MissingSummary:OFF -Xep:OperatorPrecedence:OFF -Xep:ReferenceEquality:OFF -Xep:JdkObsolete:OFF -Xep:NonApiType:OFF -Xep:StaticAssignmentOfThrowable:OFF -Xep:LongDoubleConversion:OFF -Xep:RedundantControlFlow:OFF -Xep:ArgumentSelectionDefectChecker:OFF -Xep:DoNotCallSuggester:OFF -Xep:StringConcatToTextBlock:OFF -Xep:StringSplitter:OFF -Xep:UnnecessaryMethodReference:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:ListRemoveAmbiguous:OFF</errorprone.checks>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <spotless-plugin.version>3.12.0</spotless-plugin.version>
    <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
    <surefire.version>3.7.0</surefire.version>
    <!-- LMDB's direct-buffer proxy reaches into these. -->
    <jvm.flags>--add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED ${jvm.native.flags}</jvm.flags>
    <jvm.native.flags></jvm.native.flags>
    <!-- A laptop runs Maven, this JVM and the processes that a test starts side by side. -->
    <test.memory>-Xmx1g -XX:+ExitOnOutOfMemoryError</test.memory>
    <!-- Tests provoke errors, whose logs would hide the progress. What a test prints goes into its report, in target/*-reports. -->
    <test.quiet>true</test.quiet>
    <!-- Options that only save time. Most tests run much code, and each part briefly, so the optimising compiler takes more time than it saves.
         Without it, the room for code would shrink. The serial collector needs the least processor time, and with these sizes it seldom collects the whole heap. -->
    <test.tuning>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -Xms768m -Xmn256m ${test.quick.start}</test.tuning>
    <!-- The same for the programs that a launcher starts in an integration test. These options must not hide a wrong one of the launcher. -->
    <test.node.tuning>-XX:TieredStopAtLevel=1 -XX:MetaspaceSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:C1MaxInlineSize=10 -XX:C1MaxInlineLevel=3</test.node.tuning>
    <!-- With more memory, the compilers and linters of Go and TypeScript collect less often, and need a fifth to a third less processor time. -->
    <test.go.gc>400</test.go.gc>
    <test.nodejs.tuning>--max-semi-space-size=128</test.nodejs.tuning>
    <!-- These save a sixth of a node's start: no collections while classes load, no verification of what javac has just written, huge pages where
         Linux offers them, and no events of Netty for the flight recorder. -->
    <test.quick.start>-XX:+IgnoreUnrecognizedVMOptions -XX:-PrintWarnings -XX:MetaspaceSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:+UseTransparentHugePages -Xlog:pagesize=off -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false</test.quick.start>
    <!-- JUnit tag expressions. Without a profile, unit tests run unless they are tagged "full". -->
    <test.tags>!full</test.tags>
    <all.tags>any() | none()</all.tags>
    <!-- Scales the number of seeds of laws and simulations. Those beyond a factor of 1 are fresh in each run. -->
    <seeds.factor>0.1</seeds.factor>
    <!-- How many classes of integration tests run at a time. -->
    <it.forks>1</it.forks>
    <!-- Whether integration tests bound their failed calls. -Dbudgets=false is for a busy machine. -->
    <budgets>true</budgets>
    <!-- The quick build runs no integration tests. The profiles bind this to skipTests, which Failsafe itself ignores. -->
    <skipITs>true</skipITs>
    <!-- When the artifacts go into the repository of OwnProjectIT. Maven refuses that step when it is offline, so the quick build has none. -->
    <own-project.phase>none</own-project.phase>
    <former-totals.phase>initialize</former-totals.phase>
    <!-- A test that is named with -Dtest or -Dit.test is in one module only. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <!-- Further system properties, which the profile soak sets. -->
    <test.sizes></test.sizes>
    <!-- Tests choose the collectors of the JVMs that they start, and compare what those print. A JVM reads these variables by itself, and says so. -->
    <test.hidden.variables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS</test.hidden.variables>
    <!-- Tests use file names and arguments beyond ASCII, which a JVM in the C locale cannot encode. -->
    <test.locale>C.UTF-8</test.locale>
    <!-- A test that hangs shall say so by name, before the whole build is stopped. -->
    <test.timeout>15 m</test.timeout>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto-kv</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto-peer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-certificates</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-files</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-fields</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-simulation</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sdk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-redis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-dynamodb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-benchmarks</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>${common-protos.version}</version></dependency>
      <!-- Libraries ask for several versions of these, and Guava's JVM flavour contains the other one: the highest asked for serves all. -->
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone-annotations.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId><version>${lmdbjava.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd-jni.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId><version>${commons-csv.version}</version></dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId><artifactId>lua51</artifactId><version>${luajava.version}</version>
        <exclusions><exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51-platform</artifactId><version>${luajava.version}</version><classifier>natives-desktop</classifier></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency>
        <groupId>site.ycsb</groupId>
        <artifactId>core</artifactId>
        <version>${ycsb.version}</version>
        <!-- Checkstyle, an early Guava and Jackson 1 among others. Who needs some of it says so. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.apache.htrace</groupId><artifactId>htrace-core4</artifactId><version>${htrace.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
      <dependency>
        <groupId>org.apache.cassandra</groupId><artifactId>cassandra-driver-core</artifactId><version>${cassandra-driver.version}</version><classifier>shaded</classifier>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.build.directory}/license</directory>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <!-- Named so that every Maven uses the same ones. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <!-- The root must not be a folder of resources: the source plugin walks all of it, and fails when another module's tests delete a file. -->
            <execution>
              <id>license</id>
              <phase>generate-resources</phase>
              <goals><goal>copy-resources</goal></goals>
              <configuration>
                <outputDirectory>${project.build.directory}/license</outputDirectory>
                <resources>
                  <resource>
                    <directory>${maven.multiModuleProjectDirectory}</directory>
                    <includes>
                      <include>LICENSE</include>
                      <include>NOTICE</include>
                    </includes>
                  </resource>
                </resources>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${enforcer-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-plugin.version}</version>
          <configuration>
            <java>
              <!-- By folder, so that generated sources stay as they come. -->
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
                <include>.ci/*.java</include>
                <!-- These modules are not part of the quick build, and so not of ./mvnw spotless:apply. The root formats them. -->
                <include>benchmarks/src/*/java/**/*.java</include>
                <include>distribution/src/build/*.java</include>
                <include>examples/ycsb/src/*/java/**/*.java</include>
                <include>integration-tests/src/test/java/**/*.java</include>
              </includes>
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
                <style>PALANTIR</style>
              </palantirJavaFormat>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <compilerArgs>
              <!-- Concatenation through invokedynamic makes classes at start-up that no class data archive can hold. -->
              <arg>-XDstringConcat=inline</arg>
              <arg>${javac.lint}</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${jvm.flags} ${test.memory} ${test.tuning} -Dquorate.log.toSystemErr=true -Dseeds.factor=${seeds.factor} ${test.sizes}</argLine>
            <groups>${test.tags}</groups>
            <environmentVariables><LC_ALL>${test.locale}</LC_ALL><AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED></environmentVariables>
            <excludedEnvironmentVariables>${test.hidden.variables}</excludedEnvironmentVariables>
            <systemPropertyVariables><test.checkout>${maven.multiModuleProjectDirectory}</test.checkout></systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>${test.quiet}</redirectTestOutputToFile>
            <properties>
              <configurationParameters>junit.jupiter.execution.timeout.default = ${test.timeout}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${jvm.flags} ${test.memory} ${test.tuning} -Dquorate.log.toSystemErr=true -Dseeds.factor=${seeds.factor} ${test.sizes}</argLine>
            <environmentVariables><LC_ALL>${test.locale}</LC_ALL><AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED></environmentVariables>
            <excludedEnvironmentVariables>${test.hidden.variables}</excludedEnvironmentVariables>
            <systemPropertyVariables><test.checkout>${maven.multiModuleProjectDirectory}</test.checkout></systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>${test.quiet}</redirectTestOutputToFile>
            <properties>
              <configurationParameters>junit.jupiter.execution.timeout.default = ${test.timeout}</configurationParameters>
            </properties>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <!-- These two for modules that programs depend on. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <execution>
              <id>sources</id>
              <goals><goal>jar-no-fork</goal></goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
          <executions>
            <!-- For OwnProjectIT, which uses the artifacts as a program elsewhere would, and then deletes them. -->
            <execution>
              <id>own-project</id>
              <phase>${own-project.phase}</phase>
              <goals><goal>deploy</goal></goals>
              <configuration>
                <skip>${skipTests}</skip>
                <altDeploymentRepository>quorate::file://${maven.multiModuleProjectDirectory}/target/repository</altDeploymentRepository>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.vafer</groupId>
          <artifactId>jdeb</artifactId>
          <version>1.15</version>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>tools</id>
            <inherited>false</inherited>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10.0,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <inherited>false</inherited>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <!-- The quick build does not include these modules, so the root cleans them. -->
          <execution>
            <id>other-modules</id>
            <inherited>false</inherited>
            <phase>clean</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset><directory>benchmarks/target</directory></fileset>
                <fileset><directory>distribution/target</directory></fileset>
                <fileset><directory>examples/ycsb/target</directory></fileset>
                <fileset><directory>integration-tests/target</directory></fileset>
              </filesets>
            </configuration>
          </execution>
          <execution>
            <id>former-totals</id>
            <inherited>false</inherited>
            <phase>${former-totals.phase}</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <skip>false</skip>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/test-totals</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The build of ./kvctl and ./kvnode: only what they need to run. A plugin without a phase is not even downloaded. -->
    <profile>
      <id>launcher</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <former-totals.phase>none</former-totals.phase>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-source-plugin</artifactId>
              <executions><execution><id>sources</id><phase>none</phase></execution></executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions><execution><id>tools</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- A build without tests makes everything, the packages too. -->
    <profile>
      <id>tests-not-run</id>
      <activation><property><name>skipTests</name></property></activation>
      <modules><module>testing/all</module></modules>
      <properties><totals.phase>none</totals.phase></properties>
    </profile>
    <profile>
      <id>tests-not-compiled</id>
      <activation><property><name>maven.test.skip</name></property></activation>
      <modules><module>testing/all</module></modules>
      <properties><totals.phase>none</totals.phase></properties>
    </profile>
    <profile>
      <id>newer-jdk</id>
      <activation><jdk>[21,)</jdk></activation>
      <properties>
        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
      </properties>
    </profile>
    <!-- The tests let libraries use native code and memory without a warning, as the launchers do. -->
    <profile>
      <id>native-access</id>
      <activation><jdk>[23,)</jdk></activation>
      <properties>
        <jvm.native.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.native.flags>
      </properties>
    </profile>
    <!-- Older versions of macOS have no C.UTF-8. -->
    <profile>
      <id>macos</id>
      <activation><os><family>mac</family></os></activation>
      <properties>
        <test.locale>en_US.UTF-8</test.locale>
      </properties>
    </profile>
    <!-- All tests with all their seeds, the check of the format, and static analysis, which takes several times as long as compiling. -->
    <profile>
      <id>full</id>
      <modules><module>testing/all</module></modules>
      <properties>
        <totals.phase>none</totals.phase>
        <test.tags>${all.tags}</test.tags>
        <skipITs>${skipTests}</skipITs>
        <seeds.factor>1</seeds.factor>
        <it.forks>2</it.forks>
        <own-project.phase>pre-integration-test</own-project.phase>
      </properties>
      <build>
        <plugins>
          <!-- The compiler plugin would keep the classes of a build without analysis. -Dmaven.clean.skip analyses only the modules that changed. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-again</id>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes>
                        <include>classes/**/*.class</include>
                        <include>test-classes/**/*.class</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>dependencies</id>
                <goals><goal>enforce</goal></goals>
                <configuration><rules><requireUpperBoundDeps/></rules></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <!-- javac runs inside Maven: a second JVM per module would cost more than the checks. .mvn/jvm.config opens javac to Error Prone. -->
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne ${errorprone.checks} -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.quorate -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.ArgGroup,picocli.CommandLine.Mixin,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec -XepOpt:NullAway:CustomInitializerAnnotations=org.openjdk.jmh.annotations.Setup</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <!-- Tests pass null on purpose and hold fields that a set-up method fills. -->
                    <compilerArgs combine.self="override">
                      <arg>${javac.lint}</arg>
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-Xplugin:ErrorProne -XepDisableAllWarnings ${errorprone.checks} -Xep:NullAway:OFF</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- With -Pfull,prebuilt, tests run on what an earlier build has made. So .ci/run builds once for all its suites. -->
    <profile>
      <id>prebuilt</id>
      <properties>
        <maven.clean.skip>true</maven.clean.skip>
        <enforcer.skip>true</enforcer.skip>
        <protobuf.skip>true</protobuf.skip>
        <mdep.skip>true</mdep.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <exec.skip>true</exec.skip>
        <cyclonedx.skip>true</cyclonedx.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <jdeb.skip>true</jdeb.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-resources-plugin</artifactId>
              <configuration><skip>true</skip></configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration><skipMain>true</skipMain><skip>true</skip></configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Tests that are named with -Dtest or -Dit.test run whatever their tags are, with all their seeds, and print to the console.
         They may run for long or measure, so they have the optimising compiler. -->
    <profile>
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <modules><module>testing/all</module></modules>
      <properties>
        <totals.phase>none</totals.phase>
        <test.quiet>false</test.quiet>
        <test.tuning></test.tuning>
        <test.tags>${all.tags}</test.tags>
        <seeds.factor>1</seeds.factor>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <modules><module>testing/all</module></modules>
      <properties>
        <totals.phase>none</totals.phase>
        <test.quiet>false</test.quiet>
        <test.tuning></test.tuning>
        <test.node.tuning></test.node.tuning>
        <test.go.gc>100</test.go.gc>
        <test.nodejs.tuning></test.nodejs.tuning>
        <test.quick.start></test.quick.start>
        <skipITs>${skipTests}</skipITs>
        <own-project.phase>pre-integration-test</own-project.phase>
      </properties>
    </profile>
    <!-- All tests at full size, with fresh seeds. It needs an idle machine for many hours. -->
    <profile>
      <id>soak</id>
      <modules><module>testing/all</module></modules>
      <properties>
        <totals.phase>none</totals.phase>
        <test.tags>${all.tags}</test.tags>
        <skipITs>${skipTests}</skipITs>
        <seeds.factor>10</seeds.factor>
        <test.timeout>2 h</test.timeout>
        <test.tuning></test.tuning>
        <test.node.tuning></test.node.tuning>
        <test.go.gc>100</test.go.gc>
        <test.nodejs.tuning></test.nodejs.tuning>
        <test.quick.start></test.quick.start>
        <!-- These tests print figures. -->
        <test.quiet>false</test.quiet>
        <!-- At full size, tests that otherwise wait use all cores, and some of them print figures. -->
        <it.forks>1</it.forks>
        <own-project.phase>pre-integration-test</own-project.phase>
        <test.sizes>
          -Dautoscale.full=true -Dbackup.full=true -Dlifecycle.full=true -Dlifecycle.soak=true -Dlinks.full=true -Dsdk.full=true
          -Dchanges.full=true -Dgrowth.full=true -Dredis.full=true -Ddynamodb.full=true -Dlinearizability.operations=1000000 -Dimport.rows=1000000
          -Dbulk.full=true -Dbucket.neighbours=10000000 -Dmigration.seeds=5 -Dquery.tombstones=1000000
          -Ddistance.requests=200 -Dfuzz.seconds=30 -Dmutants.starts=3 -Dlarge.nodes=20
        </test.sizes>
      </properties>
    </profile>
    <!-- ./mvnw -Prelease -pl distribution/bom,proto,sdk-java -am -DskipTests deploy: what a repository of artifacts wants besides. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>none</doclint>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals><goal>jar</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
