<?xml version="1.0" encoding="UTF-8"?>
<!-- The settings of Dokka, for tools/docs/reference.sh. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.ponos-dev</groupId>
  <artifactId>ponos-reference</artifactId>
  <version>0</version>

  <dependencies>
    <!-- It brings the libraries that the sources need, except the optional one. -->
    <dependency>
      <groupId>io.github.ponos-dev</groupId>
      <artifactId>ponos</artifactId>
      <version>${ponos.version}</version>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-extension-kotlin</artifactId>
      <version>1.68.0</version>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/../../../target/reference/kotlin</directory>
    <plugins>
      <plugin>
        <groupId>org.jetbrains.dokka</groupId>
        <artifactId>dokka-maven-plugin</artifactId>
        <version>2.2.0</version>
        <configuration>
          <moduleName>Ponos</moduleName>
          <outputDir>${reference.output}</outputDir>
          <sourceDirectories>
            <dir>${project.basedir}/../../../bindings-kotlin/src/main</dir>
            <dir>${project.basedir}/../../../bindings-kotlin/src/generated</dir>
          </sourceDirectories>
          <offlineMode>true</offlineMode>
          <reportUndocumented>true</reportUndocumented>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
