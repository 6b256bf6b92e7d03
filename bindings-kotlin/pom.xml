<?xml version="1.0" encoding="UTF-8"?>
<!-- Built by tools/packaging/kotlin.sh, which then adds the native library to the jar. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.ponos-dev</groupId>
  <artifactId>ponos</artifactId>
  <version>0.5.0</version>
  <name>Ponos</name>
  <description>Replicated maps, event streams, worker pools and quorum rings for Kotlin</description>
  <url>https://github.com/ponos-dev/ponos</url>
  <licenses>
    <license>
      <name>MIT</name>
    </license>
  </licenses>
  <scm>
    <url>https://github.com/ponos-dev/ponos</url>
  </scm>

  <properties>
    <kotlin.version>2.5.0</kotlin.version>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jetbrains.kotlin</groupId>
      <artifactId>kotlin-stdlib</artifactId>
      <version>${kotlin.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.kotlinx</groupId>
      <artifactId>kotlinx-coroutines-core-jvm</artifactId>
      <version>1.11.0</version>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.kotlinx</groupId>
      <artifactId>kotlinx-serialization-json-jvm</artifactId>
      <version>1.13.0</version>
    </dependency>
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
      <version>5.19.1</version>
    </dependency>
    <!-- Only for the package ponos.otel. It brings the API of OpenTelemetry. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-extension-kotlin</artifactId>
      <version>1.68.0</version>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/../target/kotlin</directory>
    <plugins>
      <plugin>
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-maven-plugin</artifactId>
        <version>${kotlin.version}</version>
        <configuration>
          <jvmTarget>25</jvmTarget>
          <!-- Spring Boot 4.2 forces the compiler and the standard library of Kotlin 2.4 on a project. -->
          <languageVersion>2.4</languageVersion>
          <apiVersion>2.4</apiVersion>
          <sourceDirs>
            <sourceDir>${project.basedir}/src</sourceDir>
          </sourceDirs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>ponos</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
