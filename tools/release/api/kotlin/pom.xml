<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of Declarations.java: the installed jar, and the reader of Kotlin's metadata. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.ponos-dev</groupId>
  <artifactId>ponos-api</artifactId>
  <version>0</version>

  <dependencies>
    <dependency>
      <groupId>io.github.ponos-dev</groupId>
      <artifactId>ponos</artifactId>
      <version>${ponos.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.kotlin</groupId>
      <artifactId>kotlin-metadata-jvm</artifactId>
      <version>2.5.0</version>
    </dependency>
  </dependencies>
</project>
